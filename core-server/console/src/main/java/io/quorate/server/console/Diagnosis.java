package io.quorate.server.console;

import io.quorate.data.Zxid;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.status.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what is wrong with one server.
 *
 * @param report null if the server has not answered
 * @param link what the observer knows about the server; null for the observer itself
 * @param observer the status of the leader, or of this server if the leader has not answered
 */
record Diagnosis(
    int id,
    @Nullable Report report,
    ServerMessage.@Nullable PeerStatus link,
    ServerMessage.Status observer) {
  private static final long LAG_MILLIS = 1_000;
  private static final long SLOW_DISK_MILLIS = 100;
  private static final double BUSY = 0.9;
  private static final long CERTIFICATE_DAYS = 7;

  /** A cause counts if it shows in the samples of the last half minute. */
  private static final int RECENT_SAMPLES = 15;

  /**
   * @param next what the operator should do
   */
  record Warning(int server, String text, String next) {}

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
        && link.matchZxid() < observer.committedZxid()) {
      return Math.max(
          behind, NodeStatus.commandsBetween(link.matchZxid(), observer.committedZxid()));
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
    Warning cause = cause(report);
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
        boolean follows = link.ackAgeMillis() >= 0 && link.ackAgeMillis() < LAG_MILLIS;
        return follows
            ? null // an older release, which follows the leader but takes no questions
            : warning(
                "is connected, but does not answer. Its process is paused or overloaded",
                "Check its machine for swapping, a CPU limit and long garbage collections.");
      }
      return warning(
          "has no connection to server " + observer.serverId(),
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
    String lags = String.format(Locale.ROOT, "lags by %.1f s, because ", lagMillis() / 1000.0);
    Warning cause = cause(report);
    return cause != null
        ? warning(lags + cause.text(), cause.next())
        : warning(
            lags + "the writes reach it too slowly. Its disk and its CPU look normal",
            "Check the network between this server and the leader.");
  }

  /** Returns a reason for lag, as the end of a sentence; null if the server has none. */
  private @Nullable Warning cause(Report own) {
    List<Vitals.Sample> all = own.samples();
    List<Vitals.Sample> recent = all.subList(Math.max(0, all.size() - RECENT_SAMPLES), all.size());
    long pause = recent.stream().mapToLong(Vitals.Sample::pauseMillis).max().orElse(0);
    if (pause >= LAG_MILLIS) {
      return new Warning(
          id,
          "its process was paused for " + pause + " ms",
          "Check its machine for swapping, a CPU limit and long garbage collections.");
    }
    double sync = mean(recent.stream().map(Vitals.Sample::syncMillis));
    if (sync >= SLOW_DISK_MILLIS || own.diskWaitMillis() >= LAG_MILLIS) {
      return new Warning(
          id,
          "its disk needs " + Math.max(Math.round(sync), own.diskWaitMillis()) + " ms for a write",
          "Give data.dir a faster disk, or one that no other program uses.");
    }
    return mean(recent.stream().map(Vitals.Sample::busy)) < BUSY
        ? null
        : new Warning(
            id,
            "it has no CPU time to spare",
            "Give it more CPU, or find the busiest clients under Sessions.");
  }

  private static double mean(Stream<@Nullable Float> values) {
    return values.filter(Objects::nonNull).mapToDouble(Float::doubleValue).average().orElse(0);
  }

  private Warning warning(String text, String next) {
    return new Warning(id, "Server " + id + " " + text + ".", next);
  }
}
