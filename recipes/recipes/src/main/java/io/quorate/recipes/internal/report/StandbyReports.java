package io.quorate.recipes.internal.report;

import io.quorate.client.ChildrenPage;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The participants of a large election that wait outside its queue, in the order of their ranks.
 */
public final class StandbyReports {
  /** Each has the id of the participant. Its name begins with the label of its rank. */
  private static final Reports<String> REPORTS =
      new Reports<>(
          Topics.STANDBYS,
          RecordCodec.plain(
              new StoredFormat("The report about", 1, "Restart its process."), Codec.TEXT),
          unreadable -> "?");

  private StandbyReports() {}

  /** Reports a participant until the result is closed. */
  public static Subscription announce(
      QuorateClient client, String election, String label, String id) {
    Report<String> report =
        new Report<>(
            client, REPORTS, Attachments.absolute(client.namespace(), election), label, () -> id);
    report.changed();
    return report;
  }

  /** Returns the znode that changes when a participant {@linkplain #ring rings}. */
  public static String bell(QuorateClient client, String election) {
    return Topics.BELLS.folder(Attachments.absolute(client.namespace(), election));
  }

  /** Makes the waiters look at their queue. After a failure, the next change only takes longer. */
  public static void ring(QuorateClient client, String election) {
    String entry =
        Topics.BELLS.entry(
            Attachments.absolute(client.namespace(), election),
            HexFormat.of().toHexDigits(client.spi().nextLong()));
    var unusedCreation = client.createAsync(entry, null, CreateMode.EPHEMERAL);
    var unusedDeletion = client.deleteAsync(entry);
  }

  /** Returns the path of the report with the next higher rank, if there is one. */
  public static CompletableFuture<Optional<String>> above(
      QuorateClient client, String election, String label) {
    String subject = Attachments.absolute(client.namespace(), election);
    String folder = Topics.STANDBYS.folder(subject);
    // The rest of a name is hexadecimal, so a tilde follows all names with this label.
    String after = ZnodePath.name(Topics.STANDBYS.entry(subject, label + "~"));
    return Futures.orIfGone(
            client.childrenPageAsync(folder, after, 1).thenApply(ChildrenPage::names),
            List.<String>of())
        .thenApply(
            names ->
                names.stream()
                    .map(name -> ZnodePath.child(folder, name))
                    .filter(Attachments::isEntry)
                    .findFirst());
  }

  /** Returns the reports with the ids, the highest rank first. */
  public static List<Reports.Filed<String>> read(ZnodeReader tree, String election) {
    String subject = Attachments.absolute(tree.namespace(), election);
    List<Reports.Filed<String>> all =
        new ArrayList<>(REPORTS.read(tree, subject, QuorateClient.PAGE_MAX));
    Collections.reverse(all);
    return all;
  }
}
