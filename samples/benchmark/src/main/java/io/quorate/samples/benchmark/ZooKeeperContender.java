package io.quorate.samples.benchmark;

import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's own client. Curator only opens its sessions. */
final class ZooKeeperContender extends CuratorContender {

  ZooKeeperContender(List<String> servers) {
    super(servers);
  }

  @Override
  public Client client(int number) throws Exception {
    return new Plain(curator(number).getZookeeperClient().getZooKeeper());
  }

  private record Plain(ZooKeeper client) implements Client {
    @Override
    public void create(String path, byte[] data) throws KeeperException, InterruptedException {
      client.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Override
    public void delete(String path) throws KeeperException, InterruptedException {
      client.delete(path, -1);
    }

    @Override
    public void set(String path, byte[] data) throws KeeperException, InterruptedException {
      client.setData(path, data, -1);
    }

    @Override
    public byte[] get(String path) throws KeeperException, InterruptedException {
      return client.getData(path, false, null);
    }

    @Override
    public boolean exists(String path) throws KeeperException, InterruptedException {
      return client.exists(path, false) != null;
    }

    @Override
    public List<String> children(String path) throws KeeperException, InterruptedException {
      return client.getChildren(path, false);
    }
  }
}
