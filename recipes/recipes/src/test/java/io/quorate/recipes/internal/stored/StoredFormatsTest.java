package io.quorate.recipes.internal.stored;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.AppliedValues;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.ReaderReport;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.StoredPolicy;
import io.quorate.recipes.config.internal.protocol.StoredProgress;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.SavedZnode;
import io.quorate.recipes.discovery.internal.StoredOverride;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.StoredLimit;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: each stored record keeps the form of version 1, and follows the rule for versions. Method:
 * pinned data, and no server.
 */
class StoredFormatsTest {
  private static final String KINDS =
      "all staged-release forced-release rollback forced-rollback\n";

  private static final String INSTANCE =
      json(
          "{'name':'pay','id':'a','address':'h','port':1,'sslPort':null,'uriSpec':{'parts':[{'value':"
              + "'http://h:1','variable':false}]},'enabled':true,'payload':null,'scheme':'http','zone':'z',"
              + "'weight':2,'warmth':10,'health':'UP','draining':false,'attributes':{'k':'v'},"
              + "'registration':'r','process':'p','client':'c'}");

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  static Stream<Arguments> pinned() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/stored/version-1.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> Arguments.of((Object[]) line.split(" ", 2)));
  }

  /** Decodes a record, converts it to the type that the recipe uses and back, and encodes it. */
  private static String copy(String kind, String json) {
    return switch (kind) {
      case "policy" -> {
        Stages stages = StoredPolicy.decode("/a", (KINDS + json).getBytes(UTF_8));
        String stored = new String(StoredPolicy.encode(stages, true, null), UTF_8);
        assertThat(stored).startsWith(KINDS);
        yield stored.substring(KINDS.length());
      }
      case "report" -> copy(ReaderReport.ALL.codec(), json, it -> it);
      case "order" -> copy(Order.CODEC, json, it -> it);
      case "progress" ->
          copy(StoredProgress.ALL.codec(), json, it -> StoredProgress.of(it.toStatus()));
      case "job" -> copy(JobZnodes.CODEC, json, it -> it);
      case "job-ledger" -> copy(JobZnodes.LEDGER_CODEC, json, it -> it);
      case "job-orders" -> copy(JobZnodes.ORDERS_CODEC, json, it -> it);
      case "override" -> copy(StoredOverride.JSON, json, it -> StoredOverride.of(it.toOverride()));
      case "confirmation" -> copy(Callers.REPORTS.codec(), json, it -> it);
      case "saved" -> copy(SavedZnode.JSON, json, it -> SavedZnode.of(it.toZnode()));
      default -> throw new AssertionError(kind);
    };
  }

  private static <T> String copy(RecordCodec<T> codec, String json, Function<T, T> through) {
    return new String(codec.encode(through.apply(codec.decode("/a", json.getBytes(UTF_8)))), UTF_8);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pinned")
  void json_staysAsItIs_andAddedFieldsAreIgnored(String kind, String json) {
    assertThat(copy(kind, json)).isEqualTo(json);
    String added = json.replaceAll("\\{\"(?!zone|LIVE)", json("{'added':{'formatVersion':[9]},'"));
    assertThat(copy(kind, added)).isEqualTo(json);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pinned")
  void newerVersion_isRefusedByName_andGarbageIsRefusedToo(String kind, String json) {
    assertThatThrownBy(() -> copy(kind, json.replaceFirst("}$", json(",'formatVersion':2}"))))
        .isInstanceOfSatisfying(
            UnreadableRecordException.class, e -> assertThat(e.isNewer()).isTrue())
        .hasMessageEndingWith(
            " /a has version 2, but this process supports only version 1. Upgrade this process.");
    for (String garbage :
        List.of("", "null", "{}", "[]", json + "x", json.substring(0, json.length() - 1))) {
      assertThatThrownBy(() -> copy(kind, garbage), garbage)
          .isInstanceOfSatisfying(
              UnreadableRecordException.class, e -> assertThat(e.isNewer()).isFalse())
          .hasMessageContaining(" /a cannot be read: ");
    }
  }

  /** An older build cannot read a record with a new constant, so a new state needs a new field. */
  @Test
  void storedConstants_stayAsTheyAre() {
    assertThat(names(Order.Step.class)).isEqualTo("CALL FIRST ASK TRY DECIDE STORED WITHDRAW");
    assertThat(names(TrialState.class))
        .isEqualTo("WAITING TRYING DROPPED CLAIMING STARTING STARTED FAILED UNSTORED STORED");
    assertThat(names(Use.class)).isEqualTo("START LIVE SAME OVERRIDDEN UNREAD UNKNOWN");
    assertThat(names(RoundAnswer.Baseline.class)).isEqualTo("UNKNOWN PASSING FAILING");
    assertThat(names(JobState.Ending.class)).isEqualTo("SUCCEEDED FAILED LOST SKIPPED");
    assertThat(names(JobOrder.Action.class)).isEqualTo("RUN FORCE TRY DISMISS CANCEL");
    assertThat(names(ReaderStatus.State.class))
        .isEqualTo("PENDING APPLIED UNPROVEN NEEDS_RESTART OTHER_ENSEMBLE REJECTED");
    assertThat(names(RolloutStatus.Phase.class))
        .isEqualTo(
            "PREPARING CALLING ASKING_FIRST ASKING RESTARTING APPLYING OBSERVING CHECKING"
                + " CONFIRMING WAITING STORING SETTLING WITHDRAWING ENDED");
    assertThat(names(RolloutStatus.Outcome.class))
        .isEqualTo("RUNNING UNCHANGED CHECKED RELEASED REFUSED ROLLED_BACK FAILED UNKNOWN");
    assertThat(names(RolloutStatus.State.class))
        .isEqualTo(
            "UNCHECKED IGNORED UNAFFECTED ACCEPTED UNPROVEN CHOSEN APPLIED REJECTED UNHEALTHY"
                + " STOPPED LOST");
  }

  private static String names(Class<? extends Enum<?>> type) {
    return Stream.of(type.getEnumConstants()).map(Enum::name).collect(Collectors.joining(" "));
  }

  @Test
  void storedRecords_containNoTypeOfTheApi() {
    Stream.of(
            StoredPolicy.class,
            ReaderReport.class,
            Order.class,
            StoredProgress.class,
            JobState.class,
            StoredOverride.class,
            Callers.Confirmation.class,
            SavedZnode.class)
        .forEach(StoredFormatsTest::assertInternal);
  }

  private static void assertInternal(Type type) {
    if (type instanceof ParameterizedType generic) {
      Stream.of(generic.getActualTypeArguments()).forEach(StoredFormatsTest::assertInternal);
    } else if (type instanceof Class<?> each && each.getName().startsWith("io.quorate.")) {
      assertThat(each.getName()).contains(".internal.");
      if (each.isRecord()) {
        Stream.of(each.getRecordComponents())
            .map(RecordComponent::getGenericType)
            .forEach(StoredFormatsTest::assertInternal);
      }
    }
  }

  @Test
  void instance_staysAsItIs_andAChangePreservesItsAddedFields() {
    Instance instance = InstancePayload.decode("a", INSTANCE.getBytes(UTF_8));
    assertThat(InstancePayload.encode("pay", instance, "r", "p", "c"))
        .asString(UTF_8)
        .isEqualTo(INSTANCE);

    byte[] added = INSTANCE.replaceFirst("}$", json(",'rack':1.50}")).getBytes(UTF_8);
    byte[] changed = InstancePayload.encode("pay", instance.warmth(100), "r");
    assertThat(InstancePayload.decode("a", added)).isEqualTo(instance);
    assertThat(InstancePayload.rewrite("/a", added, changed))
        .asString(UTF_8)
        .isEqualTo(new String(changed, UTF_8).replaceFirst("}$", json(",'rack':1.50}")));
    assertThatThrownBy(
            () ->
                InstancePayload.rewrite("/a", json("{'formatVersion':2}").getBytes(UTF_8), changed))
        .hasMessageContaining("/a has version 2");
  }

  @Test
  void appliedValues_followTheRule() {
    byte[] stored = "1f a b.yml\n/commit 7\n".getBytes(UTF_8);

    AppliedValues list = AppliedValues.decode("/a", stored);

    assertThat(list.zxids()).isEqualTo(Map.of("a b.yml", 31L));
    assertThat(list.encode()).isEqualTo(stored);
    assertThatThrownBy(() -> AppliedValues.decode("/a", "x y\n/formatVersion 2\n".getBytes(UTF_8)))
        .hasMessageContaining("/a has version 2")
        .hasMessageNotContaining("Delete");
    assertThatThrownBy(() -> AppliedValues.decode("/a", "x y\n".getBytes(UTF_8)))
        .hasMessageContaining("/a cannot be read");
  }

  @Test
  void lockData_staysAsItIs_andAnUnknownStateHidesNoHolder() {
    assertThat(LockHolder.data("pod", 3, false)).asString(UTF_8).isEqualTo("pod\n3 waiting");
    assertThat(LockHolder.data("pod", 0, true)).asString(UTF_8).isEqualTo("pod\nidle");
    assertThat(new StoredLimit(2, 5).bytes()).asString(UTF_8).isEqualTo("2 5");

    ZnodeStat stat = new ZnodeStat(1, 1, 1, 1, 1, 0, 0, 0, 7, 0, 0, 0);
    LockHolder holder = LockHolder.of(new Znode("pod\nasleep".getBytes(UTF_8), stat, 1));

    assertThat(holder).isEqualTo(new LockHolder("pod\nasleep", 7, 1, 1, 0, false));
  }

  @Test
  void releaseLabel_staysAsItIs_andAnUnknownKindShowsItsText() {
    ReleaseLabel label =
        new ReleaseLabel(ReleaseLabel.STAGED, "c0ffee", "two\nlines", List.of("a", "b"));
    String text = "c0ffee\na\tb\ntwo\nlines";

    assertThat(label.begin("/a", -1, -1).get(0))
        .usingRecursiveComparison()
        .isEqualTo(Op.label("/a", "staged-release", text));
    assertThat(ReleaseLabel.of(entry("staged-release", text))).isEqualTo(label);
    assertThat(ReleaseLabel.of(entry("zoned-release", text)).message()).isEqualTo(text);
  }

  private static HistoryEntry entry(String kind, String text) {
    return new HistoryEntry("k", 1, 1, 1, "ann", kind, text, 1, null, "");
  }
}
