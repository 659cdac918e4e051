package io.quorate.server.zookeeper.fourletter;

import io.micrometer.core.instrument.Gauge;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.quorate.data.Identity;
import io.quorate.server.admin.AdminPages;
import io.quorate.server.admin.MonitorPage;
import io.quorate.server.admin.ResponseInParts;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UserRole;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.Monitors;
import io.quorate.server.transport.client.ServerInfo;
import io.quorate.server.web.Response;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the commands of ZooKeeper's AdminServer, and the metrics of its provider for Prometheus.
 * They have the data, the permissions and the pages of the four-letter words.
 */
public final class HttpMonitors implements Monitors {
  /** The primary names of the commands that change or copy data, by their aliases. */
  private static final Map<String, String> UNSUPPORTED =
      Map.of(
          "crst", "connection_stat_reset",
          "orst", "observer_connection_stat_reset",
          "srst", "stat_reset",
          "stmk", "set_trace_mask",
          "snap", "snapshot",
          "rest", "restore");

  private final ServerInfo info;
  private final Answers answers;
  private final ClientPort port;
  private final EventLoop nodeLoop;
  private final JvmMetrics jvm = new JvmMetrics();

  public HttpMonitors(ServerInfo info, Answers answers, ClientPort port, EventLoop nodeLoop) {
    this.info = info;
    this.answers = answers;
    this.port = port;
    this.nodeLoop = nodeLoop;
  }

  @Override
  public @Nullable MonitorPage atAdminPort(String path) {
    String root = info.config().zooKeeper().commandsPath();
    if (root == null || !(path + "/").startsWith(root + "/")) {
      return null;
    }
    String name = path.substring(Math.min(path.length(), root.length() + 1));
    AdminCommand command = AdminCommand.named(name);
    if (command == null) {
      return MonitorPage.of(name.isEmpty() ? index(root) : refusal(name));
    }
    Supplier<Answer> answer = () -> new CommandAnswer(command, info, answers);
    return new WordPage(
        command.word,
        AdminPages.JSON,
        false,
        command.isSlow() ? writer -> writer.sendSlow(answer) : writer -> writer.send(answer.get()));
  }

  private static Response index(String root) {
    return new Response(
        200,
        "text/html; charset=utf-8",
        Stream.of(AdminCommand.values())
            .map(command -> "<a href=\"%s/%s\">%2$s</a>\n<br/>\n".formatted(root, command.text()))
            .collect(Collectors.joining()));
  }

  /** ZooKeeper answers 200 for an unknown command. A script must not take that for a snapshot. */
  private static Response refusal(String name) {
    String primary = UNSUPPORTED.getOrDefault(name, name);
    if (!UNSUPPORTED.containsValue(primary)) {
      return new Response(
          200, AdminPages.JSON, CommandAnswer.error(name, "Unknown command: " + name));
    }
    String error =
        "This server has only the commands that read. Use quorate backup and quorate restore, or"
            + " the four-letter words crst, srst and stmk.";
    return new Response(501, AdminPages.JSON, CommandAnswer.error(primary, error));
  }

  /** A zoo.cfg sets {@code insecure}, and its scrapers use plain text despite admin.forceHttps. */
  @Override
  public MonitorPage atMetricsPort(String path) {
    return path.equals("/metrics")
        ? new WordPage(
            FourLetterWord.MNTR,
            AdminPages.PROMETHEUS,
            info.config().tls().insecure(),
            writer -> writer.sendSlow(this::metrics))
        : Monitors.super.atMetricsPort(path);
  }

  /** Like ZooKeeper, a server that does not serve leaves out the figures of its state. */
  private Answer metrics() {
    MeterFigures meters = answers.texts.meters;
    MetricsText measured = new MetricsText(new StringBuilder(jvm.text()));
    measured.metrics("gauge", meters.gauges());
    Gauge resident = info.meters().find("process.resident.memory").gauge();
    if (resident != null) {
      measured.metric("gauge", "process_resident_memory_bytes", resident.value());
    }
    measured.metrics("counter", meters.counters());
    meters.writeSummaries(measured);
    return Answer.of(
        (server, text) -> {
          if (server.service() != ServerView.Service.NONE) {
            new MetricsText(text).metrics("gauge", answers.texts.monitor(server, Map.of()));
          }
          text.append(measured.out());
        });
  }

  /** A page for the clients that may send a word. */
  private final class WordPage implements MonitorPage {
    private final FourLetterWord word;
    private final String contentType;
    private final boolean acceptsPlainText;
    private final Consumer<AnswerWriter> answer;

    WordPage(
        FourLetterWord word,
        String contentType,
        boolean acceptsPlainText,
        Consumer<AnswerWriter> answer) {
      this.word = word;
      this.contentType = contentType;
      this.acceptsPlainText = acceptsPlainText;
      this.answer = answer;
    }

    @Override
    public boolean admits(List<Identity> client) {
      ServerConfig config = info.config();
      // The commands are on by default in a zoo.cfg, and must not undo auth.required.
      boolean hidesPaths =
          role() == UserRole.OPERATOR
              && config.auth().required()
              && !config.zooKeeper().words().contains(word);
      return hidesPaths
          ? config.auth().roleOf(client).includes(role())
          : config.grants(role(), client);
    }

    @Override
    public UserRole role() {
      return word.role();
    }

    @Override
    public boolean acceptsPlainText() {
      return acceptsPlainText;
    }

    @Override
    public void send(Channel channel) {
      ResponseInParts response = new ResponseInParts(channel, contentType);
      answer.accept(
          new AnswerWriter(
              port,
              nodeLoop,
              channel,
              response::write,
              () -> channel.close().addListener(closed -> {})));
    }
  }
}
