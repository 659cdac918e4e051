package io.quorate.server.zookeeper;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.transport.client.Admission;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.ClientProtocol;
import io.quorate.server.transport.client.Monitors;
import io.quorate.server.transport.client.ServerInfo;
import io.quorate.server.zookeeper.fourletter.Answers;
import io.quorate.server.zookeeper.fourletter.FourLetterConnection;
import io.quorate.server.zookeeper.fourletter.HttpMonitors;
import io.quorate.tls.Reloadable;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves ZooKeeper's clients and the tools that ask with four-letter words. */
public final class ZooKeeperProtocol implements ClientProtocol {
  private final ServerInfo info;
  private final Answers answers;

  /** Null without SASL. */
  private final @Nullable Reloadable<Jaas> jaas;

  /**
   * @throws IllegalArgumentException if the JAAS file is invalid
   */
  public ZooKeeperProtocol(ServerInfo info) {
    ZooKeeperConfig config = info.config().zooKeeper();
    Path file = config.jaas();
    jaas = file == null ? null : Jaas.follow(file, config);
    this.info = info;
    answers = new Answers(info);
  }

  /** Lets each server speak this protocol. */
  public static final class Provider implements ClientProtocol.Factory {
    @Override
    public ClientProtocol start(ServerInfo info) {
      return new ZooKeeperProtocol(info);
    }
  }

  @Override
  public Monitors monitors(ClientPort port, EventLoop loop) {
    return new HttpMonitors(info, answers, port, loop);
  }

  @Override
  public List<Reloadable<?>> files() {
    return jaas == null ? List.of() : List.of(jaas);
  }

  @Override
  public @Nullable ChannelHandler connection(
      int firstByte, ClientPort port, Channel channel, Admission admission) {
    if (firstByte == 0) { // the high byte of a frame's length, which is below 16 MiB
      return new ZooKeeperConnection(port, channel, admission, jaas);
    }
    return firstByte >= 'a' && firstByte <= 'z' ? new FourLetterConnection(port, answers) : null;
  }
}
