package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The output of {@code quorate queue}, as text and as JSON. */
final class QueueViews {
  private static final int CONSUMERS_MAX = 100;
  private static final int BRIEF_BYTES = 1 << 10;
  private static final int PREVIEW_CHARS = 60;

  private QueueViews() {}

  /**
   * @param problem why this build cannot read the queue; otherwise empty
   * @param rate deliveries per second
   */
  record Numbers(String path, String problem, QueueReader.Status status, double rate) {
    static Numbers at(ZnodeReader tree, String path, long nowMillis) {
      QueueReader queue = new QueueReader(tree, path);
      return new Numbers(
          path, queue.problem(), queue.status(nowMillis, QueueReader.COUNTED_MAX), 0);
    }

    Numbers withRateSince(Numbers earlier, Duration time) {
      long tenths = 10_000L * status.deliveriesSince(earlier.status) / time.toMillis();
      return new Numbers(path, problem, status, tenths / 10.0);
    }

    List<String> row() {
      if (!problem.isEmpty()) {
        return List.of(path, "unreadable");
      }
      return Stream.of(
              path,
              status.isPaused() ? "paused" : "active",
              (status.isDelayedCut() ? "<=" : "") + status.ready(),
              status.behindKey(),
              (status.isDelayedCut() ? ">=" : "") + status.delayed(),
              status.inFlight(),
              status.dead(),
              status.ageMillis() == 0 ? "-" : Display.brief(Duration.ofMillis(status.ageMillis())),
              Math.round(rate) + "/s",
              status.consumers())
          .map(String::valueOf)
          .toList();
    }

    Optional<String> remark() {
      if (!problem.isEmpty()) {
        return Optional.of(problem);
      }
      return status.blockedKeys() == 0
          ? Optional.empty()
          : Optional.of(
              "Warning: %s: dead letters block %d %s until you retry or delete them."
                  .formatted(
                      path, status.blockedKeys(), status.blockedKeys() == 1 ? "key" : "keys"));
    }
  }

  static List<String> table(List<Numbers> queues) {
    String headings = "PATH STATE READY BEHIND-KEY DELAYED RUNNING DEAD AGE RATE CONSUMERS";
    List<String> lines =
        new ArrayList<>(TextTable.lines(List.of(headings.split(" ", -1)), queues, Numbers::row));
    queues.forEach(queue -> queue.remark().map(TextTable::printable).ifPresent(lines::add));
    return lines;
  }

  /** The session is a text, because JSON parsers keep only 53 bits. */
  record Participant(String client, String session, long sinceMillis) {}

  /**
   * @param oldest the ready item that has waited longest; null if there is none
   */
  record Details(Numbers queue, List<Participant> consumers, @Nullable Letter oldest)
      implements Display.View {
    static Details of(Numbers numbers, QueueReader queue, long nowMillis) {
      return new Details(
          numbers,
          queue.consumers(CONSUMERS_MAX).stream()
              .map(
                  it ->
                      new Participant(
                          it.clientName(), Zxid.format(it.sessionId()), it.sinceMillis()))
              .toList(),
          queue.oldest(nowMillis).map(Letter::brief).orElse(null));
    }

    @Override
    public List<String> lines() {
      List<String> lines = new ArrayList<>(table(List.of(queue)));
      lines.add("");
      lines.addAll(
          consumers.isEmpty()
              ? List.of("The queue has no consumer.")
              : TextTable.lines(
                  List.of("CONSUMER", "SESSION", "SINCE"),
                  consumers,
                  it -> List.of(it.client(), it.session(), Display.time(it.sinceMillis()))));
      if (oldest != null) {
        lines.add("");
        lines.addAll(Letter.table("OLDEST", List.of(oldest)));
      }
      return lines;
    }
  }

  /**
   * The payload of an item, either as text or in Base64. The other form is null.
   *
   * @param bytes the length of the whole payload
   * @param isCut whether this is only its beginning
   */
  record Payload(int bytes, boolean isCut, @Nullable String text, @Nullable String base64) {
    static Payload of(byte[] payload, int bytesMax) {
      int length = Math.min(payload.length, bytesMax);
      boolean isCut = length < payload.length;
      CharBuffer text = CharBuffer.allocate(length);
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(payload, 0, length), text, !isCut).isError()
          ? new Payload(
              payload.length,
              isCut,
              null,
              Base64.getEncoder().encodeToString(Arrays.copyOf(payload, length)))
          : new Payload(payload.length, isCut, text.flip().toString(), null);
    }

    String shown() {
      return text == null ? "base64:" + base64 : text;
    }

    String preview() {
      String all = shown();
      return all.codePointCount(0, all.length()) > PREVIEW_CHARS
          ? all.substring(0, all.offsetByCodePoints(0, PREVIEW_CHARS)) + "..."
          : all;
    }
  }

  /**
   * A dead or waiting item.
   *
   * @param sinceMillis when it became dead or due
   */
  record Letter(
      String id,
      @Nullable String key,
      int priority,
      int attempts,
      long putMillis,
      long sinceMillis,
      String cause,
      Payload payload)
      implements Display.View {
    static Letter brief(QueueReader.Entry entry) {
      return of(entry, BRIEF_BYTES);
    }

    static Letter whole(QueueReader.Entry entry) {
      return of(entry, Integer.MAX_VALUE);
    }

    private static Letter of(QueueReader.Entry it, int bytesMax) {
      return new Letter(
          it.id(),
          it.key(),
          it.priority(),
          it.attempts(),
          it.putMillis(),
          it.sinceMillis(),
          it.cause(),
          Payload.of(it.payload(), bytesMax));
    }

    static List<String> table(String firstHeading, List<Letter> letters) {
      return TextTable.lines(
          List.of(firstHeading, "KEY", "ATTEMPTS", "SINCE", "PAYLOAD", "CAUSE"),
          letters,
          it ->
              List.of(
                  it.id,
                  Objects.requireNonNullElse(it.key, ""),
                  String.valueOf(it.attempts),
                  Display.time(it.sinceMillis),
                  it.payload.preview(),
                  it.cause.lines().findFirst().orElse("")));
    }

    @Override
    public List<String> lines() {
      return TextTable.lines(
          List.of(
              List.of("id", id),
              List.of("key", Objects.requireNonNullElse(key, "")),
              List.of("priority", String.valueOf(priority)),
              List.of("attempts", String.valueOf(attempts)),
              List.of("put", Display.time(putMillis)),
              List.of("dead since", Display.time(sinceMillis)),
              List.of("cause", cause),
              List.of("bytes", String.valueOf(payload.bytes())),
              List.of("payload", payload.shown())));
    }
  }

  /**
   * @param total also counts the dead letters that the list leaves out
   */
  record Letters(List<Letter> items, long total) implements Display.View {
    @Override
    public List<String> lines() {
      List<String> lines = new ArrayList<>(Letter.table("ID", items));
      if (total > items.size()) {
        lines.add("These are %d of %d. Use --limit for more.".formatted(items.size(), total));
      }
      if (items.stream().anyMatch(it -> it.key() != null)) {
        lines.add("A dead letter blocks the later items of its key until you retry or delete it.");
      }
      return lines;
    }
  }
}
