package io.quorate.recipes.internal.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.List;

/**
 * A participant of an election whose health check fails. Only its report shows it, because it stays
 * out of the queue.
 *
 * @param session in hexadecimal
 * @param reason the failing components
 */
public record SickCandidate(String id, String session, String reason, long sinceMillis) {
  /** Each has the reason, a line feed and the id. */
  private static final Reports<String> REPORTS =
      new Reports<>(
          Topics.SICK,
          RecordCodec.plain(
              new StoredFormat("The report about", 1, "Restart its process."), Codec.TEXT),
          unreadable -> unreadable.problem() + "\n?");

  private static final int READ_MAX = 100;
  private static final int TEXT_CHARS_MAX = 300;

  /** Reports a participant until the result is closed. */
  public static Subscription announce(
      QuorateClient client, String election, String id, String reason) {
    String text = cut(reason.replace('\n', ' ')) + "\n" + cut(id);
    Report<String> report =
        new Report<>(
            client, REPORTS, Attachments.absolute(client.namespace(), election), () -> text);
    report.changed();
    return report;
  }

  /** Returns the first unhealthy participants of an election. */
  public static List<SickCandidate> read(ZnodeReader tree, String election) {
    String subject = Attachments.absolute(tree.namespace(), election);
    // Lists ask for each lock, and nearly none has reports.
    if (tree.page(Topics.SICK.folder(subject), ZnodePath.HIDDEN_PREFIX, READ_MAX).isEmpty()) {
      return List.of();
    }
    return REPORTS.read(tree, subject, READ_MAX).stream()
        .map(
            it -> {
              String[] parts = it.value().split("\n", 2);
              return new SickCandidate(
                  it.signed(parts[parts.length - 1]),
                  Zxid.format(it.session()),
                  cut(parts[0]),
                  it.stat().ctimeMillis());
            })
        .toList();
  }

  /** Also replaces half of a surrogate pair, which UTF-8 cannot encode. */
  private static String cut(String text) {
    return new String(
        text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX)).getBytes(UTF_8), UTF_8);
  }
}
