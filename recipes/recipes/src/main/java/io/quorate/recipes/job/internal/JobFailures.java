package io.quorate.recipes.job.internal;

import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Acl;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The causes of a job's last failures. A message can contain secrets, so only the identities that
 * may write the job can read them.
 */
public final class JobFailures {
  /** Has one child for each planned time. */
  public static final String FOLDER = "job-failures";

  private static final int KEPT = 10;
  private static final int BYTES_MAX = 64 << 10;
  private static final int TEXT_CHARS_MAX = 10_000;

  private static final StoredJson<Cause> CODEC =
      new StoredJson<>(new StoredFormat("The failure", 1, "Delete it."), Cause.class);

  /**
   * Why the last failed attempt of a run has failed.
   *
   * @param text the message and the stack trace
   */
  public record Cause(
      long plannedMillis, int attempt, long failedMillis, String process, String text) {
    public Cause {
      text = text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
    }
  }

  private JobFailures() {}

  /** Returns whether the znode at this path has a cause. */
  public static boolean isCauseAt(String path) {
    return !path.equals(ZnodePath.ROOT) && ZnodePath.parent(path).endsWith("/" + FOLDER);
  }

  /** Returns the access control list of a cause, for that of its job. */
  public static List<Acl> restrict(List<Acl> ofJob) {
    List<Acl> writers = ofJob.stream().filter(it -> it.allows(Acl.WRITE)).toList();
    return writers.isEmpty() ? Acl.CLOSED : writers;
  }

  /** Replaces the cause for its planned time, and deletes those of the oldest other times. */
  public static CompletableFuture<?> store(QuorateClient client, String job, Cause cause) {
    String folder = ZnodePath.child(job, FOLDER);
    String name = "%015d".formatted(cause.plannedMillis());
    var unused = client.createAsync(folder, null); // It fails if the folder exists.
    return client
        .getAclAsync(ZnodePath.child(job, JobZnodes.STATE))
        .thenCombine(
            client.childrenAsync(folder),
            (access, children) -> {
              List<String> others = new ArrayList<>(children.names());
              List<String> outdated =
                  new ArrayList<>(others.remove(name) ? List.of(name) : List.of());
              outdated.addAll(others.subList(0, Math.max(0, others.size() - KEPT + 1)));
              List<Op> ops = new ArrayList<>();
              outdated.forEach(each -> ops.add(Op.delete(ZnodePath.child(folder, each))));
              CreateOptions hidden = CreateOptions.DEFAULT.withAcl(restrict(access.acl()));
              ops.add(Op.create(ZnodePath.child(folder, name), CODEC.encode(cause), hidden));
              return ops;
            })
        .thenCompose(client::multiAsync);
  }

  /**
   * The causes as one reader sees them.
   *
   * @param readable the latest failure first
   * @param hidden the number of further ones
   */
  public record Causes(List<Cause> readable, int hidden) {}

  public static Causes read(ZnodeReader tree, String job) {
    String folder = ZnodePath.child(job, FOLDER);
    List<String> names = tree.page(folder, "", KEPT);
    List<Cause> found = new ArrayList<>();
    for (String name : names) {
      String path = ZnodePath.child(folder, name);
      Znode znode = tree.getIfSmall(path, BYTES_MAX);
      try {
        if (znode != null) {
          found.add(CODEC.decode(path, znode.data()));
        }
      } catch (UnreadableRecordException e) {
        found.add(new Cause(0, 0, 0, "", String.valueOf(e.getMessage())));
      }
    }
    found.sort(Comparator.comparingLong(Cause::failedMillis).reversed());
    return new Causes(found, names.size() - found.size());
  }
}
