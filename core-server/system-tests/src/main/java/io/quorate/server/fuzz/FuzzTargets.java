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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Lists all readers of untrusted input. */
final class FuzzTargets {
  private FuzzTargets() {}

  /** Returns their factories by name, so that a JVM loads only the code that it tests. */
  static Map<String, Supplier<FuzzTarget>> all(LiveServer server) {
    Map<String, Supplier<FuzzTarget>> all = new LinkedHashMap<>();
    all.put("directory", DirectoryTarget::damaged);
    all.put("directory-sealed", DirectoryTarget::sealed);
    all.put("received-snapshot", ReceivedSnapshotTarget::new);
    all.put("snapshot", SnapshotTarget::new);
    all.put("command", CommandTarget::new);
    all.put("peer-message", PeerMessageTarget::new);
    all.put("peer-port", PeerPortTarget::new);
    all.put("client-message", NativeMessageTarget::ofClients);
    all.put("server-message", NativeMessageTarget::ofServers);
    all.put("client-port", () -> new ClientPortTarget(zooKeeper()));
    all.put("zookeeper-port", ZooKeeperPortTarget::new);
    all.put("hostile-client", HostileClientTarget::new);
    all.put("tls-handshake", HandshakeTarget::new);
    all.put("certificate-file", CertificateFileTarget::new);
    all.put("sasl-token", SaslTarget::new);
    all.put("zookeeper-data", ZooKeeperDataTarget::new);
    all.put("zoo-cfg", ZooCfgTarget::new);
    all.put("document", DocumentTarget::new);
    all.put("secret", SecretTarget::new);
    all.put("report", ReportTarget::new);
    all.put("http", () -> new HttpTarget(server));
    all.put("dns", () -> new DnsTarget(server));
    return all;
  }

  private static ClientProtocol zooKeeper() {
    return new ZooKeeperProtocol(
        new ServerInfo(
            ServerConfig.of("zookeeper.words", "*"),
            "test",
            () -> 0,
            () -> 0,
            new SimpleMeterRegistry()));
  }
}
