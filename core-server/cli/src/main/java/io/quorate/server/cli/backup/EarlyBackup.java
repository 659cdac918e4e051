package io.quorate.server.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.ByteReader;
import io.quorate.server.request.EarlyPolicies;
import io.quorate.server.statemachine.OperationFormat;
import io.quorate.server.statemachine.StateCheck;
import io.quorate.server.statemachine.StateEditor;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.UnreadableStateException;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts the state in a backup of build 485b04a6 to format 1. That backup has the same frame and
 * digest, and differs in these parts:
 *
 * <pre>
 *   summary   a further byte, which says that a release has covered the whole folder
 *   version   see {@link Version}; it has a message and a commit in place of a label
 *   marks     none, because the summaries and the name "config" turned the history on
 *   mirror    the predecessor of the attachments, with the policies and ephemeral reports
 *   applied   the list of 'config apply' is a hidden child of its root
 *   answers   two further kinds of results; a restore drops them with their sessions
 * </pre>
 *
 * <p>Parts that have format 1 stay as they are, because build 8263a0f4e has restored such backups
 * without converting them. Both formats are fixed, so this class takes no name from the recipes.
 */
final class EarlyBackup {
  private static final int SUMMARY_BYTES = 24;
  private static final String MIRROR = ZnodePath.parent(EarlyPolicies.FOLDER);
  private static final String POLICIES = EarlyPolicies.FOLDER;
  private static final String CONFIG = "/config";
  private static final List<String> KINDS_UNDER_POLICY =
      List.of("staged-release", "forced-release", "rollback", "forced-rollback");
  private static final Attachments APPLIED =
      new Attachments(Attachments.Permission.WRITE, "applied");

  private final StateMachine state;
  private final StateEditor editor;

  private record Version(
      long number,
      long zxid,
      long timeMillis,
      String author,
      String message,
      String commit,
      boolean isOutside,
      boolean isForced,
      int values,
      @Nullable ZnodeStat before,
      @Nullable ZnodeStat after,
      String purgedBy,
      boolean isDeleted) {

    /** Returns null if the part has another layout. */
    static @Nullable Version of(StateEditor.Part part) {
      ByteReader in = new ByteReader(dataOf(part.znode()));
      try {
        Version version =
            new Version(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readString(),
                in.readString(),
                in.readString(),
                in.readBoolean(),
                in.readBoolean(),
                in.readInt(),
                OperationFormat.readStatOrNull(in),
                OperationFormat.readStatOrNull(in),
                in.readString(),
                in.readBoolean());
        in.expectEnd();
        return version;
      } catch (IllegalArgumentException e) {
        return null;
      }
    }

    /** Nothing in this version tells a rollback or a rollout from another release. */
    HistoryEntry converted() {
      String kind = isOutside ? "" : isForced ? "forced-release" : "release";
      String text = isOutside ? "" : commit.replace('\n', ' ') + "\n\n" + message;
      return new HistoryEntry(
          "", number, zxid, timeMillis, author, kind, text, values, before, purgedBy);
    }
  }

  EarlyBackup(StateMachine state) {
    this.state = state;
    editor = new StateEditor(state);
  }

  /** Whether the state has a part that only that build writes. */
  boolean needsConversion() {
    return editor.summaries().stream().anyMatch(EarlyBackup::isEarlySummary)
        || editor.versions().stream().anyMatch(part -> Version.of(part) != null)
        || EarlyPolicies.areIn(state)
        || mirror().stream().anyMatch(path -> ZnodePath.isHidden(path.substring(MIRROR.length())))
        || hasUnreadableAnswer();
  }

  private static boolean isEarlySummary(StateEditor.Part summary) {
    return summary.znode().stat().dataLength() == SUMMARY_BYTES + 1;
  }

  private boolean hasUnreadableAnswer() {
    try {
      StateCheck.verifyAnswers(state);
      return false;
    } catch (UnreadableStateException e) {
      return true;
    }
  }

  /**
   * Converts and verifies the state. Its sessions must end before a server gets it.
   *
   * @throws IllegalArgumentException if a part has neither format
   */
  void convert() {
    editor.summaries().stream().filter(EarlyBackup::isEarlySummary).forEach(this::convertSummary);
    for (StateEditor.Part part : editor.versions()) {
      Version version = Version.of(part);
      if (version != null) {
        editor.replace(part, version.converted(), version.isDeleted());
      }
    }
    appliedLists().forEach(this::convertAppliedList);
    List<String> mirror = mirror();
    mirror.stream()
        .filter(path -> path.startsWith(POLICIES + "/") && path.endsWith("/.quorate-policy"))
        .forEach(this::convertPolicy);
    Collections.reverse(mirror);
    mirror.forEach(editor::delete);
    StateCheck.verifyHistory(state);
  }

  /** Other programs share a folder named config, so only its subfolders are recorded as a whole. */
  private void convertSummary(StateEditor.Part summary) {
    byte[] data = dataOf(summary.znode());
    editor.replace(summary, Arrays.copyOf(data, SUMMARY_BYTES));
    String path = summary.path();
    if (path.isEmpty()) {
      return;
    }
    boolean wasCovered = data[SUMMARY_BYTES] != 0 && !path.endsWith(CONFIG);
    boolean isWhole = summary.isFolder() && (wasCovered || ZnodePath.parent(path).endsWith(CONFIG));
    if (isWhole || summary.hasVersions()) {
      editor.startHistory(path, isWhole);
    }
  }

  /** The attachment keeps the zxid of the list, because its lines can refer to that zxid. */
  private void convertAppliedList(String path) {
    FoundZnode list = existing(path);
    editor.attach(APPLIED.entry(ZnodePath.parent(path), "values"), dataOf(list), list.stat());
    editor.delete(path);
  }

  /** A policy of that build covers all values, and counts the answers of all identities. */
  private void convertPolicy(String path) {
    FoundZnode policy = existing(path);
    String subject = ZnodePath.parent(path).substring(POLICIES.length());
    ObjectNode stages;
    try {
      stages = new ObjectMapper().readValue(new String(dataOf(policy), UTF_8), ObjectNode.class);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("the policy of " + subject + " is no JSON object", e);
    }
    stages.putArray("identities");
    byte[] rule = new Protection(true, KINDS_UNDER_POLICY, stages.toString()).encode();
    editor.attach(Protection.pathOf(subject), rule, policy.stat());
  }

  private List<String> appliedLists() {
    List<String> paths = new ArrayList<>();
    for (ZnodeCursor cursor = editor.tree().cursor(); cursor.next(); ) {
      String path = cursor.path();
      if (path.endsWith("/.quorate-applied")
          && !path.startsWith("/zookeeper/")
          && cursor.znode().childCount() == 0) {
        paths.add(path);
      }
    }
    return paths;
  }

  /** Returns the paths of the mirror, each one before its children. */
  private List<String> mirror() {
    List<String> paths =
        new ArrayList<>(editor.tree().exists(MIRROR) ? List.of(MIRROR) : List.of());
    for (int next = 0; next < paths.size(); next++) {
      String folder = paths.get(next);
      existing(folder)
          .childrenAfter("")
          .forEachRemaining(child -> paths.add(ZnodePath.child(folder, child.name())));
    }
    return paths;
  }

  private FoundZnode existing(String path) {
    return Objects.requireNonNull(editor.tree().at(path));
  }

  private static byte[] dataOf(FoundZnode znode) {
    return Objects.requireNonNullElse(znode.data().data(), new byte[0]);
  }
}
