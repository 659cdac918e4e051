package io.quorate.recipes.discovery.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.internal.report.Report;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The processes that call a service, for tools such as the console. Each {@link Discovery} reports
 * itself.
 */
public final class Callers {
  public static final Reports<Confirmation> REPORTS =
      new Reports<>(
          Topics.CALLERS,
          new StoredJson<>(
              new StoredFormat("The report about", 1, "Restart its process."), Confirmation.class),
          Confirmation::never);
  private static final int REPORTS_TO_FIND_ONE = 8;

  /**
   * A process that calls a service.
   *
   * @param name the name that it gives itself
   * @param sessionId the session that keeps its report
   * @param sinceMillis when that session began to report, in milliseconds since 1970
   * @param drainDelay how long a drain waits for calls that it cannot count
   */
  public record Caller(String name, long sessionId, long sinceMillis, Duration drainDelay) {}

  /**
   * The report of a caller.
   *
   * @param zxid it has seen all drains up to this transaction
   * @param busy the hash codes of the ids of draining instances at which it still has open picks
   */
  public record Confirmation(String name, long zxid, List<Integer> busy, long delayMillis) {
    public Confirmation {
      Objects.requireNonNull(name, "name");
      busy = List.copyOf(busy);
    }

    /** A caller whose report cannot be read may still use any instance. */
    private static Confirmation never(Reports.Unreadable report) {
      return new Confirmation(report.text("name", "?"), -1, List.of(), 0);
    }

    public boolean confirms(String id, long drainZxid) {
      return zxid >= drainZxid && !busy.contains(id.hashCode());
    }
  }

  private Callers() {}

  /** Returns the name of a caller, and why its report cannot be read if that is so. */
  public static String nameOf(Reports.Filed<Confirmation> report) {
    String name = report.signed(report.value().name());
    return report.problem().isEmpty() ? name : name + " (" + report.problem() + ")";
  }

  public static Report<Confirmation> report(
      QuorateClient client, String servicePath, Supplier<Confirmation> state) {
    return new Report<>(
        client, REPORTS, Attachments.absolute(client.namespace(), servicePath), state);
  }

  /**
   * {@return the callers of a service, in no particular order}
   *
   * @param tree the znodes to read
   * @param servicePath the znode above the instances
   * @param max the largest number of callers to read
   */
  public static List<Caller> read(ZnodeReader tree, String servicePath, int max) {
    return REPORTS.read(tree, Attachments.absolute(tree.namespace(), servicePath), max).stream()
        .map(
            it ->
                new Caller(
                    nameOf(it),
                    it.session(),
                    it.stat().ctimeMillis(),
                    Duration.ofMillis(it.value().delayMillis())))
        .toList();
  }

  /**
   * {@return whether a service has a caller} It reads only the first few reports.
   *
   * @param tree the znodes to read
   * @param servicePath the znode above the instances
   */
  public static boolean exist(ZnodeReader tree, String servicePath) {
    return !read(tree, servicePath, REPORTS_TO_FIND_ONE).isEmpty();
  }

  /**
   * {@return the names of the services that have callers, even if their znodes are gone}
   *
   * @param tree the znodes to read
   * @param root the znode above the services
   */
  public static List<String> services(ZnodeReader tree, String root) {
    String folder = Topics.CALLERS.folder(Attachments.absolute(tree.namespace(), root));
    return tree.page(folder, "", QuorateClient.PAGE_MAX).stream()
        .filter(name -> InstanceLimits.isListed(name) && exist(tree, ZnodePath.child(root, name)))
        .toList();
  }

  /**
   * Reports callers that cannot confirm a drain, such as those that use DNS.
   *
   * @param client the client whose session keeps the report
   * @param servicePath the znode above the instances
   * @param name describes the callers
   * @param drainDelay how long each drain waits for them
   * @return withdraws the report when it is closed
   */
  public static Subscription announce(
      QuorateClient client, String servicePath, String name, Duration drainDelay) {
    Confirmation always = new Confirmation(name, Long.MAX_VALUE, List.of(), drainDelay.toMillis());
    Report<Confirmation> report = report(client, servicePath, () -> always);
    report.changed();
    return report;
  }
}
