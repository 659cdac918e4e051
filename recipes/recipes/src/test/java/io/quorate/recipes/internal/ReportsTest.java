package io.quorate.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A client that files reports at a great depth must not multiply the work of their readers. */
class ReportsTest extends EnsembleFixture {
  @Test
  void eachReport_isDecodedOnce_howeverManyRoundsTheReadTakes() throws Exception {
    QuorateClient client = client("reader");
    Attachments topic = new Attachments(Attachments.Permission.READ, "notes");
    client.create(topic.entry("/deep", "a"), new byte[1], CreateMode.EPHEMERAL);
    client.create(topic.entry("/deep" + "/x".repeat(20), "b"), new byte[1], CreateMode.EPHEMERAL);
    AtomicInteger decoded = new AtomicInteger();
    Reports<Integer> reports =
        new Reports<>(
            topic,
            RecordCodec.plain(
                new StoredFormat("The count of", 1, ""),
                Codec.of("a count", count -> new byte[1], data -> decoded.incrementAndGet())),
            unreadable -> 0);

    assertThat(RemoteTree.read(client, tree -> reports.readBelow(tree, "/deep")).get()).hasSize(2);
    assertThat(decoded).hasValue(2);
  }
}
