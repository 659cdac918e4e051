package io.quorate.server.zookeeper.fourletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.data.Identity;
import io.quorate.server.admin.MonitorPage;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.transport.client.ServerInfo;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which clients on other machines may read the commands and the metrics. */
class HttpMonitorsTest {
  private static final Identity REMOTE = new Identity(Identity.IP, "10.0.0.7");
  private static final List<Identity> VIEWER =
      List.of(REMOTE, new Identity(Identity.USER, "prometheus"));

  private static HttpMonitors monitors(Object... settings) {
    ServerConfig config = ServerConfig.of("auth.viewers", "user:prometheus").with(settings);
    ServerInfo info = new ServerInfo(config, "test", () -> 0, () -> 0, new SimpleMeterRegistry());
    return new HttpMonitors(info, new Answers(info), null, null);
  }

  private static MonitorPage page(AdminCommand command, boolean insecure) {
    return monitors("zookeeper.commands.path", "/commands", "insecure", insecure)
        .atAdminPort("/commands/" + command.text());
  }

  @ParameterizedTest
  @EnumSource(AdminCommand.class)
  void command_needsItsRole_unlessItIsAProbeOrTheServerIsInsecure(AdminCommand command) {
    boolean isProbe = command == AdminCommand.RUOK || command == AdminCommand.IS_READ_ONLY;

    assertThat(page(command, false).admits(List.of(REMOTE))).isEqualTo(isProbe);
    boolean showsPaths = Set.of("dump", "watches", "watches_by_path").contains(command.text());
    assertThat(page(command, false).admits(VIEWER)).isEqualTo(!showsPaths);
    assertThat(page(command, true).admits(List.of(REMOTE))).isTrue();
    assertThat(page(command, true).acceptsPlainText()).isFalse();
  }

  /** A zoo.cfg is always insecure, and opens the commands on all addresses by default. */
  @ParameterizedTest
  @EnumSource(AdminCommand.class)
  void serverThatRequiresIdentities_showsPathsToStrangersOnlyIfTheWordIsListed(
      AdminCommand command) {
    List<Identity> operator = List.of(REMOTE, new Identity(Identity.USER, "ops"));
    boolean showsPaths = Set.of("dump", "watches", "watches_by_path").contains(command.text());

    assertThat(insecurePage(command, "srvr").admits(List.of(REMOTE))).isEqualTo(!showsPaths);
    assertThat(insecurePage(command, "srvr").admits(operator)).isTrue();
    assertThat(insecurePage(command, command.word.text()).admits(List.of(REMOTE))).isTrue();
  }

  private static MonitorPage insecurePage(AdminCommand command, String words) {
    Object[] settings = {
      "zookeeper.commands.path", "/commands",
      "zookeeper.words", words,
      "insecure", "yes",
      "auth.required", "on",
      "auth.operators", "user:ops"
    };
    return monitors(settings).atAdminPort("/commands/" + command.text());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void metrics_needAViewerAndTls_unlessTheServerIsInsecure(boolean insecure) {
    MonitorPage page = monitors("insecure", insecure).atMetricsPort("/metrics");

    assertThat(page.admits(List.of(REMOTE))).isEqualTo(insecure);
    assertThat(page.acceptsPlainText()).isEqualTo(insecure);
    assertThat(page.admits(VIEWER)).isTrue();
  }

  @Test
  void commands_areOffByDefault() {
    assertThat(monitors("insecure", true).atAdminPort("/commands/dump")).isNull();
  }
}
