package io.quorate.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateException;
import io.quorate.data.Identity;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigZnodes;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.queue.QueueZnodes;
import io.quorate.server.QuorateServer;
import io.quorate.server.access.Access;
import io.quorate.server.access.AclText;
import io.quorate.server.tree.FoundZnode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes znodes for a user. An edit needs a permit, which expires, and the zxid from its preview.
 * So it replaces exactly the data that the user has seen. Thread-safe.
 */
final class Edits {
  private static final Duration PERMIT_TIME = Duration.ofMinutes(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int PERMITS_MAX = 1_000;

  private final QuorateServer server;

  /** The identities to which each permit was given. */
  private final Cache<String, List<Identity>> permits;

  private final LocalClients clients;

  enum Action {
    CREATE,
    SET,
    DELETE,
    REQUEUE
  }

  /**
   * @param path of the znode, or of the dead letter
   * @param data for {@code CREATE} and {@code SET}
   * @param mzxid from the preview; for {@code CREATE}, the version of the parent's access control
   *     list
   */
  record Edit(
      @Nullable Action action,
      @Nullable String path,
      byte @Nullable [] data,
      @Nullable String mzxid,
      @Nullable String permit) {
    String validPath() {
      return Query.valid(Objects.requireNonNullElse(path, ""));
    }

    Action validAction() {
      if (action == null) {
        throw new ApiException(400, "Expected an action, found none.");
      }
      return action;
    }

    byte[] newData() {
      return data == null || action == Action.DELETE ? new byte[0] : data;
    }
  }

  record Permit(String permit, long seconds) {}

  record Preview(List<String> difference, String mzxid) {}

  Edits(QuorateServer server, LocalClients clients) {
    this.clients = clients;
    this.server = server;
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
    if (edit.validAction() == Action.CREATE) {
      FoundZnode parent = parentOf(edit, tree);
      String acl =
          Access.masked(parent.acl()).stream().map(AclText::of).collect(Collectors.joining(","));
      String title = "+znode " + edit.validPath() + " with the ACL of its parent, " + acl;
      return new Preview(
          withTitle(title, Difference.of(new byte[0], edit.newData())), aclVersion(parent));
    }
    FoundZnode znode = tree.require(edit.validPath());
    byte[] data = ReadableTree.dataOf(znode);
    Envelope item = Formats.itemOf(data);
    String mzxid = Zxid.format(znode.stat().mzxid());
    if (edit.action() == Action.REQUEUE) {
      String preview = Value.preview(item == null ? data : item.payload());
      return new Preview(List.of("-dead:  " + preview, "+ready: " + preview), mzxid);
    }
    List<String> difference = Difference.of(data, edit.newData());
    return new Preview(
        edit.action() == Action.DELETE
            ? withTitle("-znode " + edit.validPath(), difference)
            : difference,
        mzxid);
  }

  private static FoundZnode parentOf(Edit edit, ReadableTree tree) {
    String path = edit.validPath();
    return tree.require(path.equals(ZnodePath.ROOT) ? path : ZnodePath.parent(path));
  }

  private static String aclVersion(FoundZnode znode) {
    return Zxid.format(znode.stat().czxid()) + "/" + znode.stat().aversion();
  }

  private static List<String> withTitle(String title, List<String> difference) {
    return Stream.concat(
            Stream.of(title), difference.stream().filter(line -> !line.startsWith("@@")))
        .toList();
  }

  /** Returns when the ensemble has made the change. */
  boolean apply(Edit edit, ReadableTree tree, User user) {
    if (edit.permit() == null || !user.identities().equals(permits.getIfPresent(edit.permit()))) {
      throw new ApiException(403, "Editing is not enabled, or its time is over. Enable it again.");
    }
    try (Quorate quorate =
        Quorate.on(
            clients
                .builder(user)
                .clientName("console of server " + server.id())
                .requestTimeout(TIMEOUT)
                .build())) {
      if (edit.validAction() == Action.CREATE) {
        FoundZnode parent = parentOf(edit, tree);
        if (!aclVersion(parent).equals(edit.mzxid())) {
          throw changedMeanwhile("The access control list of the parent");
        }
        quorate.client().create(edit.validPath(), edit.newData());
      } else {
        change(edit, tree, quorate);
      }
      return true;
    } catch (QuorateException | IllegalArgumentException e) {
      throw new ApiException(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException("The server is closing. The change may have happened or not.");
    }
  }

  private static void change(Edit edit, ReadableTree tree, Quorate quorate)
      throws InterruptedException {
    String path = edit.validPath();
    FoundZnode znode = tree.require(path);
    ZnodeStat stat = znode.stat();
    if (!Zxid.format(stat.mzxid()).equals(edit.mzxid())) {
      throw changedMeanwhile(path);
    }
    int versions = ConfigZnodes.storedVersions(tree, path).size();
    if (edit.action() == Action.REQUEUE) {
      String queue = QueueZnodes.queueOfDeadLetter(path);
      if (queue == null) {
        throw new ApiException(path + " is not a dead letter.");
      }
      quorate.queue(queue, Codec.BYTES).requeue(ZnodePath.name(path));
    } else if (edit.action() == Action.DELETE) {
      quorate.client().multi(Op.checkCzxid(path, stat.czxid()), Op.delete(path, stat.version()));
    } else if (versions == 0) {
      quorate
          .client()
          .multi(Op.checkCzxid(path, stat.czxid()), Op.set(path, edit.newData(), stat.version()));
    } else {
      byte[] seen = ReadableTree.dataOf(znode);
      quorate
          .config(path, Codec.BYTES)
          .history(Math.min(versions, Config.HISTORY_MAX))
          .update(
              present -> {
                if (!Arrays.equals(present, seen)) {
                  throw changedMeanwhile(path);
                }
                return edit.newData();
              });
    }
  }

  private static ApiException changedMeanwhile(String path) {
    return new ApiException(path + " has changed since the preview. Look at the difference again.");
  }
}
