package io.quorate.server.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.Environment;
import io.quorate.server.zookeeper.config.ZooCfg;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Fuzzes {@code zoo.cfg}. A file is translated, or refused with a list of its problems. */
final class ZooCfgTarget implements FuzzTarget {
  private static final String STANDALONE =
      """
      tickTime=2000
      dataDir=@data
      clientPort=2181
      """;
  private static final String ENSEMBLE =
      STANDALONE
          + """
          server.1=127.0.0.1:2888:3888:participant;0.0.0.0:2181
          server.2=[::1]:2889:3889
          server.3=localhost:2890:3890:observer;2183
          reconfigEnabled=true
          maxClientCnxns=60
          minSessionTimeout=1000
          4lw.commands.whitelist=ruok, stat
          admin.serverPort=8080
          metricsProvider.httpPort=7000
          znode.container.checkIntervalMs=500
          quorate.standby.port.offset=100
          """;
  private static final String SECURE =
      STANDALONE
          + """
          secureClientPort=2281
          ssl.keyStore.location=@data/keys.jks
          ssl.keyStore.password=secret
          ssl.trustStore.location=@data/keys.jks
          ssl.clientAuth=need
          sslQuorum=true
          authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
          enforce.auth.enabled=true
          dynamicConfigFile=@data/dynamic
          quorate.client.connections.max=10
          """;

  private final Scratch files = new Scratch();

  ZooCfgTarget() {
    files.write("myid", "1");
    files.write("dynamic", "server.1=127.0.0.1:2888:3888;2181");
  }

  @Override
  public List<byte[]> seeds() {
    return Stream.of(STANDALONE, ENSEMBLE, SECURE).map(text -> text.getBytes(ISO_8859_1)).toList();
  }

  @Override
  public boolean run(FuzzInput input) {
    String text =
        new String(input.rest(), ISO_8859_1).replace("@data", files.directory().toString());
    Path file = files.write("zoo.cfg", text);
    try {
      ZooCfg.read(file, Environment.EMPTY);
      return true;
    } catch (ConfigException e) {
      assertThat(e.problems()).isNotEmpty();
      return false;
    }
  }
}
