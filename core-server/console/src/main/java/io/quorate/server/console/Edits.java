package io.quorate.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.QuorateServer;
import io.quorate.server.access.Access;
import io.quorate.server.access.AclText;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.http.HttpApi;
import io.quorate.server.http.ZnodeRevision;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Previews changes, and passes them on to the HTTP API. That needs a permit, which expires. The
 * browser sends the revision from the preview, so it replaces exactly the data that the user has
 * seen. Thread-safe.
 */
final class Edits {
  private static final Duration PERMIT_TIME = Duration.ofMinutes(10);
  private static final int PERMITS_MAX = 1_000;

  /** The admin port can be open to other networks than the client port, so it offers only these. */
  private static final Set<String> ENDPOINTS =
      Set.of(
          "v1/znodes/create",
          "v1/znodes/set",
          "v1/znodes/delete",
          "v1/locks/recall",
          "v1/locks/break",
          "v1/services/traffic/drain",
          "v1/services/traffic/resume",
          "v1/services/traffic/weight",
          "v1/config/rollouts/approve",
          "v1/config/rollouts/abort");

  /** The identities to which each permit was given. */
  private final Cache<String, List<Identity>> permits;

  private final HttpApi http;

  enum Action {
    CREATE,
    SET,
    DELETE
  }

  /**
   * @param data for {@code CREATE} and {@code SET}
   */
  record Edit(@Nullable Action action, @Nullable String path, byte @Nullable [] data) {
    String validPath() {
      return Query.valid(Objects.requireNonNullElse(path, ""));
    }

    Action validAction() {
      if (action == null) {
        throw HttpProblem.Code.INVALID_REQUEST.because("Expected an action, found none.");
      }
      return action;
    }

    byte[] newData() {
      return data == null || action == Action.DELETE ? new byte[0] : data;
    }
  }

  record Permit(String permit, long seconds) {}

  /**
   * @param revision of the znode; empty for a new one
   * @param needsRelease whether it is configuration
   * @param inheritedAcl the access control list of a new znode; empty for other changes
   */
  record Preview(
      List<String> difference, String revision, boolean needsRelease, String inheritedAcl) {}

  Edits(QuorateServer server, HttpApi http) {
    this.http = http;
    permits =
        Caffeine.newBuilder()
            .ticker(server.options().clock()::monotonicNanos)
            .executor(Runnable::run)
            .expireAfterWrite(PERMIT_TIME)
            .maximumSize(PERMITS_MAX)
            .build();
  }

  Permit enable(User user) {
    String permit = UUID.randomUUID().toString();
    permits.put(permit, user.identities());
    return new Permit(permit, PERMIT_TIME.toSeconds());
  }

  Preview preview(Edit edit, ReadableTree tree) {
    boolean needsRelease =
        new ConfigValues(tree).needsRelease(edit.validPath(), edit.action() == Action.DELETE);
    if (edit.validAction() == Action.CREATE) {
      FoundZnode parent = parentOf(edit, tree);
      String acl =
          Access.masked(parent.acl()).stream().map(AclText::of).collect(Collectors.joining(","));
      String title = "+znode " + edit.validPath() + " with the ACL of its parent, " + acl;
      return new Preview(
          withTitle(title, Difference.of(new byte[0], edit.newData())), "", needsRelease, acl);
    }
    FoundZnode znode = tree.require(edit.validPath());
    byte[] data = ReadableTree.dataOf(znode);
    String revision = ZnodeRevision.of(znode.stat()).toString();
    List<String> difference = Difference.of(data, edit.newData());
    return new Preview(
        edit.action() == Action.DELETE
            ? withTitle("-znode " + edit.validPath(), difference)
            : difference,
        revision,
        needsRelease,
        "");
  }

  private static FoundZnode parentOf(Edit edit, ReadableTree tree) {
    String path = edit.validPath();
    return tree.require(path.equals(ZnodePath.ROOT) ? path : ZnodePath.parent(path));
  }

  private static List<String> withTitle(String title, List<String> difference) {
    return Stream.concat(
            Stream.of(title), difference.stream().filter(line -> !line.startsWith("@@")))
        .toList();
  }

  static boolean isEndpoint(String method) {
    return ENDPOINTS.contains(method);
  }

  /** Returns the answer of the HTTP API. */
  CompletableFuture<Response> forward(
      String method, WebConsole.Request request, ReadableTree tree) {
    requirePermit(request, tree.user());
    if (method.startsWith("v1/znodes/")) {
      String path = ConsoleJson.parse(request.body(), Edit.class).validPath();
      if (new ConfigValues(tree).needsRelease(path, method.endsWith("delete"))) {
        throw HttpProblem.Code.CONFLICT.because(
            "%s is configuration. The console changes it only in a release.", path);
      }
    }
    return http.post("/" + method, request.body(), tree.user());
  }

  void requirePermit(WebConsole.Request request, User user) {
    String permit = request.headers().getOrDefault("quorate-permit", "");
    if (!user.identities().equals(permits.getIfPresent(permit))) {
      throw HttpProblem.Code.FORBIDDEN.because(
          "Editing is not enabled, or its time is over. Enable it again.");
    }
  }
}
