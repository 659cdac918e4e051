package io.quorate.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.status.HealthFinding.Severity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings for an ensemble in which server 1 leads and server 2 follows. */
class HealthRulesTest {
  private static final long ZXID = Zxid.of(1, 100);
  private static final ServerStatus.Peer IN_SYNC = link("stream", true, ZXID, 5);

  private static ServerStatus.Peer link(String state, boolean counts, long match, long ackAge) {
    return new ServerStatus.Peer(2, "voter", true, state, counts, match, ackAge);
  }

  private static ServerStatus status(
      int id, long lagMillis, long digest, List<ServerStatus.Peer> peers) {
    long behind = lagMillis == 0 ? 0 : 85;
    return new ServerStatus(
        id,
        id == 1 ? "leader" : "follower",
        1,
        1,
        true,
        ZXID,
        ZXID - behind,
        digest,
        0,
        0,
        0,
        0,
        0,
        ZXID,
        ZXID,
        behind,
        lagMillis,
        0,
        0,
        0,
        1,
        1,
        "",
        "",
        peers,
        List.of(),
        7,
        id,
        0,
        ServerStatus.Host.NONE);
  }

  private static Observation leader(ServerStatus.Peer link) {
    return Observation.of("one", status(1, 0, 0, List.of(link)), null);
  }

  private static Observation follower(long lagMillis, @Nullable Vitals vitals) {
    return Observation.of("two", status(2, lagMillis, 0, List.of()), vitals);
  }

  private static List<String> texts(Severity severity, Observation... observations) {
    return HealthRules.findings(List.of(observations)).stream()
        .filter(finding -> finding.isAtLeast(severity))
        .map(HealthFinding::text)
        .toList();
  }

  @Test
  void lag_hasOneLimitForProbesCommandsAndConsole() {
    assertThat(texts(Severity.WARNING, leader(IN_SYNC), follower(2_000, null))).isEmpty();
    assertThat(texts(Severity.NOT_READY, leader(IN_SYNC), follower(2_001, null)))
        .containsExactly("server 2 has lagged behind the leader for 2001 ms");
  }

  @Test
  void lagThatOnlyTheLeaderSees_isAProblem_butTheServerStaysReady() {
    Observation leader = leader(link("stream", true, ZXID - 9, 3_000));

    assertThat(texts(Severity.PROBLEM, leader, follower(0, null)))
        .containsExactly("server 2 has lagged behind the leader for 3000 ms");
    assertThat(texts(Severity.NOT_READY, leader, follower(0, null))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "snapshot, true, has not caught up with the leader",
    "stream, false, does not vote yet"
  })
  void memberThatJoins_isAProblem(String state, boolean counts, String text) {
    assertThat(texts(Severity.PROBLEM, leader(link(state, counts, ZXID, 5)), follower(0, null)))
        .containsExactly("server 2 " + text);
  }

  @Test
  void memberWithoutAStatus_isAProblemOnlyIfTheLeaderDoesNotHearIt() {
    assertThat(texts(Severity.WARNING, leader(IN_SYNC)))
        .containsExactly("server 2 is connected, but does not answer");
    assertThat(texts(Severity.PROBLEM, leader(IN_SYNC))).isEmpty();
    assertThat(texts(Severity.PROBLEM, leader(link("stream", true, ZXID, 1_000))))
        .containsExactly("server 2 has not answered the leader for 1000 ms");
  }

  @Test
  void differentStates_areAProblem() {
    Observation other = Observation.of("two", status(2, 0, 42, List.of()), null);

    assertThat(texts(Severity.PROBLEM, leader(IN_SYNC), other))
        .containsExactly("servers 1 and 2 differ in their state at " + Zxid.format(ZXID));
  }

  @Test
  void stalledNodeThread_isFoundAlthoughItsLastStatusIsGood() {
    Vitals vitals = new Vitals(2_001, 0, false, null, 0, List.of());

    assertThat(texts(Severity.NOT_READY, leader(IN_SYNC), follower(0, vitals)))
        .containsExactly("server 2 has made no progress for 2001 ms");
  }

  @Test
  void certificateAndAuditLog_areOnlyWarnings() {
    Observation follower = follower(0, new Vitals(0, 0, false, 6L, 3, List.of()));

    assertThat(texts(Severity.WARNING, leader(IN_SYNC), follower))
        .containsExactly(
            "server 2 has a certificate that expires in 6 days",
            "server 2 has lost 3 lines of its audit log");
    assertThat(texts(Severity.PROBLEM, leader(IN_SYNC), follower)).isEmpty();
  }
}
