package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.internal.ErrorCode;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Goal: a large multi of reads shows one state, while another client changes what it reads. */
class MultiReadTest {
  private static final int READS = 12_000;
  private static final ZooKeeperRequest GET = get("/counter");
  private static final ZooKeeperRequest SET = new ZooKeeperRequest.SetData("/counter", null, -1);

  private static ZooKeeperRequest get(String path) {
    return new ZooKeeperRequest.Read(OpCode.GET_DATA, path, false);
  }

  private static ZooKeeperRequest create(String path, List<Acl> acl) {
    return new ZooKeeperRequest.Create(OpCode.CREATE, path, null, acl, 0, 0);
  }

  private static WireClient connect(EmbeddedEnsemble ensemble) {
    String[] address = ensemble.connectString().split(":");
    return new WireClient(
        new InetSocketAddress(address[0], Integer.parseInt(address[1])),
        WireClient.newSession(30_000));
  }

  private static long mzxid(ZooKeeperReply reply) {
    return ((ZooKeeperReply.Data) reply).stat().mzxid();
  }

  @Test
  void largeMultiBesideAWriter_showsOneState_andLaterReadsAreOfNow() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
        WireClient reader = connect(ensemble);
        WireClient writer = connect(ensemble)) {
      writer.ask(create("/counter", Acl.OPEN));
      writer.ask(create("/secret", List.of(new Acl(Acl.WRITE, Acl.OPEN.get(0).identity()))));
      AtomicBoolean stops = new AtomicBoolean();
      CompletableFuture<Void> writing =
          CompletableFuture.runAsync(
              () -> {
                while (!stops.get()) {
                  writer.ask(SET);
                }
              });
      try {
        for (int round = 0; round < 4; round++) {
          readTogether(reader);
        }
      } finally {
        stops.set(true);
        writing.join();
      }
      long written = writer.ask(SET).header().zxid();
      assertThat(mzxid(reader.ask(GET).body())).isEqualTo(written);
    }
  }

  private static void readTogether(WireClient reader) {
    List<ZooKeeperRequest> ops = new ArrayList<>(Collections.nCopies(READS, GET));
    ops.add(get("/secret"));
    long before =
        mzxid(reader.ask(new ZooKeeperRequest.Read(OpCode.GET_DATA, "/counter", true)).body());

    WireClient.Answer answer = reader.ask(new ZooKeeperRequest.MultiRead(ops));

    assertThat(answer.header().error()).isZero();
    List<ZooKeeperReply.Result> results = ((ZooKeeperReply.Results) answer.body()).results();
    assertThat(results.get(READS).error()).isEqualTo(ErrorCode.NO_AUTH.wireNumber());
    assertThat(results.stream().limit(READS).map(result -> mzxid(result.body())).distinct())
        .containsExactly(mzxid(results.get(0).body()));
    long shown = mzxid(results.get(0).body());
    assertThat(shown).isBetween(before, answer.header().zxid());
    assertThat(reader.takeEvents()).allMatch(event -> event.zxid() <= shown);
  }
}
