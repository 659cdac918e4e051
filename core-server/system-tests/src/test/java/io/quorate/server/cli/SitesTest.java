package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: each layout of {@code docs/operations/sites.md} keeps its promise after the loss of a site.
 * Method: real processes, and SIGKILL.
 */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SitesTest {
  private static final List<String> JVM =
      List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  @TempDir private Path directory;

  private ServerProcesses ensemble(String name, int servers, int voters) throws IOException {
    return new ServerProcesses(
        directory.resolve(name),
        JVM,
        "",
        new ServerProcesses.Hosts() {
          @Override
          public int count() {
            return servers;
          }

          @Override
          public boolean isObserver(int server) {
            return server > voters;
          }

          @Override
          public String ofPeer(int server) {
            return ServerProcesses.LOOPBACK;
          }
        });
  }

  @Test
  @Tag("long")
  void threeSites_keepWritesSessionsAndLocks_whenTheSiteOfTheLeaderIsLost() throws Exception {
    try (ServerProcesses servers = ensemble("all", 5, 5)) {
      servers.awaitAllServing();
      try (Quorate app =
              Quorate.on(
                  QuorateClient.builder(servers.connectString())
                      .sessionTimeout(Duration.ofSeconds(40))
                      .build());
          Quorate rival = Quorate.connect(servers.connectString());
          Grant grant = app.lock("/locks/a").acquire()) {
        long session = app.client().sessionId();
        // The leader's site has two servers, and later the site of the next leader has one or two.
        for (int size = 2; size >= 1; size--) {
          app.client().create("/before-" + size, null);
          int leader = servers.leader();
          List<Integer> site = size == 2 ? List.of(leader, leader % 5 + 1) : List.of(leader);
          for (int id : site) {
            servers.kill(id);
          }

          app.client().create("/after-" + size, null);

          assertThat(app.client().children("/").names()).contains("before-" + size);
          assertThat(app.client().sessionId()).isEqualTo(session);
          Await.until("the grant to be valid", grant::isHeld);
          assertThat(rival.lock("/locks/a").tryAcquire()).isEmpty();
          for (int id : site) {
            servers.start(id);
          }
          servers.awaitAllServing();
        }
      }
    }
  }

  @Test
  void twoSites_stopWithTheMainSite_andRecoverFromTheObserver() throws Exception {
    long token;
    Path recovered = directory.resolve("new");
    try (ServerProcesses servers = ensemble("old", 4, 3)) {
      servers.awaitAllServing();
      servers.kill(4);
      try (Quorate app = Quorate.connect(servers.connectString())) {
        app.client().create("/written-without-the-second-site", null);
        token = app.lock("/locks/a").acquire().fencingToken();
        servers.start(4);
        var unused = servers.equalDigests();
        for (int id = 1; id <= 3; id++) {
          servers.kill(id);
        }
        ServerProcesses.await(
            "the observer to stop serving",
            () ->
                Optional.ofNullable(servers.statusOrNull(4))
                    .filter(it -> !it.serving())
                    .isPresent());
      }
      servers.kill(4);
      servers.command(
          "recover",
          servers.dataDirectory(4).toString(),
          "--data-dir",
          recovered.resolve("data").toString(),
          "--accept-data-loss");
    }
    List<Integer> ports = FreePorts.find(2);
    ServerProcess.configure(
        recovered,
        4,
        List.of(new PeerAddress(4, new HostPort(ServerProcesses.LOOPBACK, ports.get(0)))),
        List.of(new PeerAddress(4, new HostPort(ServerProcesses.LOOPBACK, ports.get(1)))),
        "admin.port = 0\nsession.timeout.max = 10s");
    ServerProcess server = ServerProcess.start(recovered, ServerProcess.program(JVM));
    try (Quorate app = Quorate.connect(server.clientAddress())) {
      ServerProcesses.await(
          "the recovered server",
          () ->
              CommandRun.of(server.clientAddress(), "list", "/")
                  .out()
                  .contains("written-without-the-second-site"));
      assertThat(app.lock("/locks/a").acquire().fencingToken()).isGreaterThan(token);
    } finally {
      server.awaitEnd(Duration.ZERO);
    }
  }

  @Test
  void regions_shareOnlyTheConfiguration_andCatchUpFromGit() throws Exception {
    Path repository = Files.createDirectory(directory.resolve("repository"));
    try (ServerProcesses eu = ensemble("eu", 1, 1);
        ServerProcesses us = ensemble("us", 1, 1);
        Quorate inEu = Quorate.connect(eu.connectString())) {
      eu.awaitAllServing();
      us.awaitAllServing();
      Files.writeString(repository.resolve("shop.properties"), "pool=1");
      assertThat(List.of(apply(eu, repository), apply(us, repository))).containsOnly(0);
      Grant grant = inEu.lock("/locks/a").acquire();
      try (Quorate inUs = Quorate.connect(us.connectString())) {
        assertThat(inUs.lock("/locks/a").tryAcquire()).isPresent();
      }

      us.kill(1);
      Files.writeString(repository.resolve("shop.properties"), "pool=2");
      assertThat(apply(eu, repository)).isZero();
      assertThat(apply(us, repository, "--timeout=1s")).isEqualTo(69);
      assertThat(grant.isHeld()).isTrue();

      us.start(1);
      us.awaitAllServing();
      assertThat(apply(us, repository, "--dry-run")).isEqualTo(3);
      assertThat(apply(us, repository)).isZero();
      for (ServerProcesses region : List.of(eu, us)) {
        assertThat(
                CommandRun.of(region.connectString(), "config", "get", "/config/shop.properties")
                    .out())
            .contains("pool=2");
      }
    }
  }

  private static int apply(ServerProcesses region, Path repository, String... options) {
    String[] words =
        Stream.concat(Stream.of("config", "apply", repository.toString()), Stream.of(options))
            .toArray(String[]::new);
    return CommandRun.of(region.connectString(), words).exitCode();
  }
}
