package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shape of attachments, their authors, and the room of each identity. */
class AttachmentsTest {
  private static final Attachments NOTES = new Attachments(Attachments.Permission.READ, "notes");
  private static final Attachments DRAFTS = new Attachments(Attachments.Permission.WRITE, "drafts");
  private static final List<Identity> ANN = List.of(new Identity(Identity.USER, "ann"));
  private static final List<Identity> BOB = List.of(new Identity(Identity.USER, "bob"));

  private final Subject subject = new Subject();

  private OpResult file(List<Identity> author, String path, int bytes) {
    return subject.write(author, new WriteOp.Create(path, new byte[bytes], CreateMode.EPHEMERAL));
  }

  private OpResult file(String path, int bytes) {
    return file(ANN, path, bytes);
  }

  /** Returns the used bytes for each permission. */
  private static String usage(Subject at, String author) {
    return Stream.of(Attachments.Permission.values())
        .map(it -> (OpResult.Data) at.machine.read(new ReadOp.Get(it.usageOf(author))))
        .map(found -> new String(found.data(), UTF_8))
        .collect(Collectors.joining(" "));
  }

  private Attachments.Signed content(String path) {
    return Attachments.Signed.of(
        ((OpResult.Data) subject.machine.read(new ReadOp.Get(path))).data());
  }

  @Test
  void foldersAndUsage_comeAndGoWithTheirAttachments_andSurviveASnapshot() {
    file(NOTES.entry("/a/b", "x"), 1);
    file(DRAFTS.entry("/a/b", "x"), DataLimits.DATA_BYTES_MAX);
    subject.create(Protection.pathOf("/a"));
    String used = usage(subject, "user:ann");
    subject.multi(
        new WriteOp.Delete(Protection.pathOf("/a"), -1),
        new WriteOp.Delete(NOTES.entry("/a/b", "x"), -1),
        new WriteOp.Delete("/no", -1));

    Subject copy = new Subject(HistoryFuzzTest.copy(subject.machine));
    assertThat(usage(copy, "user:ann"))
        .isEqualTo(usage(subject, "user:ann"))
        .isEqualTo(used)
        .matches("[1-9]\\d+ 1\\d{6} 0");
    assertThat(Subject.code(copy.create("/a"))).isEqualTo(ErrorCode.PROTECTED);
    copy.entry(new Command.ExpireSession(subject.session, subject.session));
    assertThat(usage(copy, "user:ann")).isEqualTo("0 0 0");
    assertThat(copy.children(Attachments.AREA)).containsExactly("admin");
    copy.write(new WriteOp.Delete(Protection.pathOf("/a"), -1));
    assertThat(copy.machine.znodeCount()).isEqualTo(new StateMachine().znodeCount());
  }

  @Test
  void author_isTheLastWriterAsTheServersKnowIt() {
    String path = DRAFTS.entry("/a", "x");
    byte[] forged = "user:bob\nhello".getBytes(UTF_8);
    Identity address = new Identity(Identity.IP, "10.0.0.7");
    subject.write(
        List.of(address, new Identity(Identity.X509, "CN=mesh"), ANN.get(0)),
        new WriteOp.Create(path, forged, CreateMode.PERSISTENT));
    assertThat(content(path).author()).isEqualTo("user:ann");
    assertThat(content(path).data()).isEqualTo(forged);

    subject.write(
        List.of(Identity.digest("bob", "any"), address), new WriteOp.SetData(path, null, -1));

    assertThat(content(path)).isEqualTo(new Attachments.Signed("ip:10.0.0.7", null));
    assertThat(usage(subject, "user:ann")).isEqualTo("0 0 0");
    assertThat(
            Subject.code(
                subject.machine.read(
                    new ReadOp.Get(DRAFTS.permission().usageOf("user:ann")),
                    new Requester(1, BOB))))
        .isEqualTo(ErrorCode.NO_AUTH);
  }

  @Test
  void otherZnodes_areRefused() {
    String entry = NOTES.entry("/a", "x");
    assertThat(
            List.of(
                subject.create(entry),
                subject.create(entry, CreateMode.EPHEMERAL_SEQUENTIAL),
                subject.create(Attachments.AREA),
                subject.create(Protection.pathOf("/")),
                subject.create(Protection.ALL.entry("/a", "misspelled")),
                subject.write(
                    new WriteOp.Create(entry, null, CreateMode.EPHEMERAL, Acl.OPEN, 0, 0)),
                file(NOTES.folder("/a"), 0),
                file(Attachments.AREA + "/other/notes/.quorate-x", 0),
                file(Attachments.AREA + "/read/.quorate-x", 0),
                file(Attachments.AREA + "/read/.quorate-topic/.quorate-x", 0),
                file(entry + "/.quorate-x", 0),
                file(NOTES.entry("/a".repeat(33), "x"), 0)))
        .map(Subject::code)
        .containsOnly(ErrorCode.BAD_ARGUMENTS);
    file(entry, 0);
    assertThat(
            List.of(
                new WriteOp.SetAcl(entry, Acl.CLOSED, -1),
                new WriteOp.SetExpiry(entry, 1),
                new WriteOp.SetData(NOTES.folder("/a"), new byte[1], -1),
                new WriteOp.SetData(Attachments.AREA, new byte[1], -1)))
        .map(op -> Subject.code(subject.write(op)))
        .containsOnly(ErrorCode.NO_AUTH);
  }

  @ParameterizedTest
  @CsvSource({"16384, 1", "0, 1", "0, 30"})
  void flood_fillsOnlyTheRoomOfItsAuthor(int bytes, int depth) {
    byte[] limits = "countHardLimit=20,byteHardLimit=999".getBytes(UTF_8);
    subject.write(
        List.of(Requester.OPERATOR),
        new WriteOp.Create("/zookeeper/quota/zookeeper_limits", limits, CreateMode.PERSISTENT));
    String early = NOTES.entry("/a", "early");
    int max = NOTES.permission().dataBytesMax();
    assertThat(Subject.code(file(early, max + 1))).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    file(early, 0);

    OpResult last;
    int count = 0;
    do {
      count++;
      last =
          file(
              new Attachments(NOTES.permission(), "t" + count).entry("/s".repeat(depth), "x"),
              bytes);
    } while (last instanceof OpResult.Created);

    assertThat(Subject.code(last)).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    String full = usage(subject, "user:ann");
    assertThat(subject.machine.stateBytes()).isLessThan(2L * NOTES.permission().roomBytes());
    assertThat(Subject.code(subject.write(ANN, new WriteOp.SetData(early, new byte[max], -1))))
        .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    assertThat(
            List.of(
                subject.write(ANN, new WriteOp.SetData(early, new byte[1_000], -1)),
                file(DRAFTS.entry("/a", "x"), max),
                file(BOB, NOTES.entry("/a", "x"), max),
                subject.create("/c")))
        .noneMatch(OpResult.Failure.class::isInstance);
    assertThat(usage(subject, "user:ann"))
        .as("growth within the reserve")
        .startsWith(full.split(" ", -1)[0] + " ");
  }

  @Test
  void readsAbove_leaveTheAttachmentsOut() {
    file(NOTES.entry("/a", "x"), 1);

    assertThat(subject.events()).allMatch(it -> Attachments.contains(it.path()));
    assertThat(subject.machine.read(new ReadOp.Children("/zookeeper", "", 1)))
        .isEqualTo(new OpResult.ChildNames(List.of("config"), true, subject.stat("/zookeeper")));
    assertThat(subject.stat("/zookeeper").numChildren()).isEqualTo(2);
    assertThat(subject.machine.read(new ReadOp.SubtreeCount("/"))).isEqualTo(new OpResult.Count(3));
  }
}
