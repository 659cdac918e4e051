package io.quorate.server.fuzz;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.codec.CommandTarget;
import io.quorate.server.codec.NativeMessageTarget;
import io.quorate.server.codec.PeerMessageTarget;
import io.quorate.server.codec.SnapshotTarget;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.HostileClientTarget;
import io.quorate.server.security.CertificateFileTarget;
import io.quorate.server.security.HandshakeTarget;
import io.quorate.server.storage.file.DirectoryTarget;
import io.quorate.server.storage.file.ReceivedSnapshotTarget;
import io.quorate.server.transport.client.ClientPortTarget;
import io.quorate.server.transport.client.ClientProtocol;
import io.quorate.server.transport.client.ServerInfo;
import io.quorate.server.transport.peer.PeerPortTarget;
import io.quorate.server.zookeeper.SaslTarget;
import io.quorate.server.zookeeper.ZooKeeperPortTarget;
import io.quorate.server.zookeeper.ZooKeeperProtocol;
import java.util.List;

/** Lists all decoders of untrusted input. */
final class FuzzTargets {
  private FuzzTargets() {}

  private static ClientProtocol zooKeeper() {
    return new ZooKeeperProtocol(
        new ServerInfo(
            ServerConfig.of("zookeeper.words", "*"),
            "test",
            () -> 0,
            () -> 0,
            new SimpleMeterRegistry()));
  }

  static List<FuzzTarget> all() {
    return List.of(
        DirectoryTarget.damaged(),
        DirectoryTarget.sealed(),
        new ReceivedSnapshotTarget(),
        new SnapshotTarget(),
        new CommandTarget(),
        new PeerMessageTarget(),
        new PeerPortTarget(),
        NativeMessageTarget.ofClients(),
        NativeMessageTarget.ofServers(),
        new ClientPortTarget(zooKeeper()),
        new ZooKeeperPortTarget(),
        new HostileClientTarget(),
        new HandshakeTarget(),
        new CertificateFileTarget(),
        new SaslTarget());
  }
}
