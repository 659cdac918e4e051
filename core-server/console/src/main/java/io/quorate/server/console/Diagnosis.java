package io.quorate.server.console;

import io.quorate.data.ServerStatus;
import io.quorate.data.Zxid;
import io.quorate.server.status.NodeStatus;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what is wrong with one server.
 *
 * @param report null if the server has not answered
 * @param link what the reference server knows about this one; null if they are the same
 * @param reference the status of the leader, or of this server if the leader has not answered
 */
record Diagnosis(
    int id, @Nullable Report report, ServerStatus.@Nullable Peer link, ServerStatus reference) {
  private static final long LAG_MILLIS = 1_000;
  private static final long SLOW_DISK_MILLIS = 100;
  private static final double BUSY = 0.9;
  private static final long CERTIFICATE_DAYS = 7;

  /** A cause counts if it shows in the samples of the last half minute. */
  private static final int RECENT_SAMPLES = 15;

  /**
   * @param next what the operator should do
   */
  record Warning(String text, String next) {}

  /** A reason for lag, as the end of a sentence. */
  private record Cause(String text, String next) {}

  String role() {
    if (report != null) {
      return report.status().role();
    }
    return link != null && link.linkUp() ? "no answer" : "unreachable";
  }

  /** Returns how many committed writes the server lacks; -1 if that is unknown. */
  long behind() {
    long behind = report == null ? -1 : report.status().lagCommands();
    if (link != null
        && link.matchZxid() != Zxid.NONE
        && link.matchZxid() < reference.committedZxid()) {
      return Math.max(
          behind, NodeStatus.commandsBetween(link.matchZxid(), reference.committedZxid()));
    }
    return behind;
  }

  long lagMillis() {
    long own = report == null ? 0 : Math.max(report.status().lagMillis(), report.diskWaitMillis());
    return Math.max(own, link == null || behind() <= 0 ? 0 : link.ackAgeMillis());
  }

  boolean isHealthy() {
    return trouble() == null && (report == null || report.status().alarm().isEmpty());
  }

  List<Warning> warnings() {
    List<Warning> warnings = new ArrayList<>();
    Warning trouble = trouble();
    if (trouble != null) {
      warnings.add(trouble);
    }
    if (report == null) {
      return warnings;
    }
    if (!report.status().alarm().isEmpty()) {
      warnings.add(
          warning(
              "reports: " + report.status().alarm(),
              "Look up this message in the runbook (docs/operations/runbook.md)."));
    }
    Cause cause = cause(report, false);
    if (cause != null && trouble == null) {
      warnings.add(warning("keeps up now, but " + cause.text(), cause.next()));
    }
    if (report.certificateDays() != null && report.certificateDays() < CERTIFICATE_DAYS) {
      warnings.add(
          warning(
              "has a certificate that expires in " + report.certificateDays() + " days",
              "Replace its file. The server needs no restart."));
    }
    if (report.lostAuditLines() > 0) {
      warnings.add(
          warning(
              "has lost " + report.lostAuditLines() + " lines of its audit log",
              "Check the disk of audit.file. The other servers have the lines of writes."));
    }
    return warnings;
  }

  /** Returns why the server does not serve or keep up; null if it does. */
  private @Nullable Warning trouble() {
    if (report == null) {
      if (link != null && link.linkUp()) {
        return warning(
            "is connected, but does not answer. Its process is paused or overloaded",
            "Check its machine for swapping, a CPU limit and long garbage collections. A server of"
                + " a release without the console never answers.");
      }
      return warning(
          "has no connection to server " + reference.serverId(),
          "Check that its process runs, and that the other servers can reach its peer port.");
    }
    if (!report.status().serving()) {
      return warning(
          "serves no clients: " + report.status().reason(),
          "If this lasts for more than a minute, read its log.");
    }
    if (lagMillis() < LAG_MILLIS) {
      return null;
    }
    String lags =
        "has lagged for %d s and lacks %d writes, because ".formatted(lagMillis() / 1000, behind());
    Cause cause = cause(report, true);
    return cause != null
        ? warning(lags + cause.text(), cause.next())
        : warning(
            lags + "the writes reach it too slowly. Its disk and its CPU look normal",
            "Check the network between this server and the leader.");
  }

  /**
   * Returns null if the server shows no reason for lag.
   *
   * @param lags whether it lags now. Then one slow sync is enough; otherwise the mean counts
   */
  private static @Nullable Cause cause(Report own, boolean lags) {
    List<Vitals.Sample> all = own.samples();
    List<Vitals.Sample> recent = all.subList(Math.max(0, all.size() - RECENT_SAMPLES), all.size());
    LongSummaryStatistics pauses =
        recent.stream()
            .mapToLong(Vitals.Sample::pauseMillis)
            .filter(millis -> millis >= LAG_MILLIS)
            .summaryStatistics();
    if (pauses.getCount() > 0) {
      String often =
          pauses.getCount() == 1 ? "" : ". It had " + pauses.getCount() + " such pauses recently";
      return new Cause(
          "its process was paused for " + pauses.getMax() + " ms" + often,
          "Check its machine for swapping, a CPU limit and long garbage collections.");
    }
    DoubleSummaryStatistics syncs =
        recent.stream()
            .map(Vitals.Sample::syncMillis)
            .filter(Objects::nonNull)
            .mapToDouble(Float::doubleValue)
            .summaryStatistics();
    long sync =
        Math.round(
            lags ? Math.max(syncs.getMax(), (double) own.diskWaitMillis()) : syncs.getAverage());
    if (sync >= SLOW_DISK_MILLIS) {
      return new Cause(
          "its disk needs " + sync + " ms for a write",
          "Give its data directory a faster disk, or one that no other program uses.");
    }
    return recent.stream().mapToDouble(Vitals.Sample::busy).average().orElse(0) < BUSY
        ? null
        : new Cause(
            "it has no CPU time to spare",
            "Give it more CPU, or find the busiest clients under Sessions.");
  }

  private Warning warning(String text, String next) {
    return new Warning("Server " + id + " " + text + ".", next);
  }
}
