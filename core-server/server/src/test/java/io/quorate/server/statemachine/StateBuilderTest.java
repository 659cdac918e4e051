package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.session.SessionImage;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.ZnodeTerms;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An impossible state is refused, and a possible one is complete with its indexes. */
class StateBuilderTest {
  private final StateBuilder builder = new StateBuilder();

  private static ZnodeStat stat(long owner) {
    return new ZnodeStat(5, 6, 5, 100, 200, 1, 0, 0, owner, 0, 0, 0);
  }

  private static ZnodeTerms terms(List<Acl> acl, long ttl, long expiresAt, boolean container) {
    return new ZnodeTerms(acl, 0, ttl, expiresAt, 0, container);
  }

  private void add(String path, int creations, long owner, ZnodeTerms terms) {
    builder.tree().add(path, stat(owner), terms, creations, 0, new byte[3]);
  }

  /** Adds the built-in znodes, which come last here. */
  private void addBuiltIn(ZnodeTerms terms) {
    builder.tree().add("/zookeeper", stat(0), terms, 0, 0, null);
    builder.tree().add("/zookeeper/config", stat(0), ZnodeTerms.USUAL, 0, 0, null);
    builder.tree().add("/zookeeper/quota", stat(0), ZnodeTerms.USUAL, 0, 0, null);
  }

  private StateMachine finish() {
    builder.addSession(
        new SessionImage(new SessionInfo(7, 1_000, new byte[32], "client", 7, 0, 0), List.of()));
    return builder.finish(StateMachine.VERSION, 10, 10);
  }

  static Stream<Arguments> nonsense() {
    long tooLong = TreeLimits.LIFETIME_MILLIS_MAX + 1;
    return Stream.of(
        Arguments.of(0L, terms(Acl.OPEN, -1, 0, false)),
        Arguments.of(0L, terms(Acl.OPEN, tooLong, 0, false)),
        Arguments.of(0L, terms(Acl.OPEN, 0, -1, false)),
        Arguments.of(0L, terms(Acl.OPEN, 1, 0, true)),
        Arguments.of(7L, terms(Acl.OPEN, 0, 0, true)));
  }

  @ParameterizedTest
  @MethodSource("nonsense")
  void termsThatNoZnodeHas_areRefused(long owner, ZnodeTerms terms) {
    add("/", 1, 0, ZnodeTerms.USUAL);
    assertThatIllegalArgumentException().isThrownBy(() -> add("/x", 0, owner, terms));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/x", "/none/y", "/x/y", "/z/", "z", "/zookeeper/other/y", "/a", "/y/", ""})
  void pathThatNoZnodeCanHave_isRefused(String path) {
    add("/", 1, 0, ZnodeTerms.USUAL);
    add("/x", 0, 7, ZnodeTerms.USUAL);
    assertThatIllegalArgumentException().isThrownBy(() -> add(path, 0, 0, ZnodeTerms.USUAL));
  }

  @Test
  void builtInZnodeWithAnEnd_isRefused() {
    add("/", 0, 0, ZnodeTerms.USUAL);
    addBuiltIn(terms(Acl.OPEN, 0, 9, false));
    assertThatIllegalArgumentException().isThrownBy(this::finish);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void countersThatDoNotMatchTheChildren_areRefused(int creations) {
    add("/", creations, 0, ZnodeTerms.USUAL);
    add("/x", 0, 0, ZnodeTerms.USUAL);
    addBuiltIn(ZnodeTerms.USUAL);
    assertThatIllegalArgumentException().isThrownBy(this::finish);
  }

  @Test
  void ephemeralOfAnUnknownSession_isRefused() {
    add("/", 1, 0, ZnodeTerms.USUAL);
    add("/x", 0, 8, ZnodeTerms.USUAL);
    addBuiltIn(ZnodeTerms.USUAL);
    assertThatIllegalArgumentException().isThrownBy(this::finish);
  }

  @Test
  void ephemeralWithAnExpiry_isInTheIndexes() {
    add("/", 1, 0, ZnodeTerms.USUAL);
    add("/x", 0, 7, terms(Acl.READ_ONLY, 0, 900, false));
    addBuiltIn(ZnodeTerms.USUAL);
    StateMachine state = finish();
    assertThat(state.sessions.ephemerals().paths(7)).containsExactly("/x");
    assertThat(state.dueAt(899, 9)).isEmpty();
    assertThat(state.dueAt(900, 9)).extracting(Command.Sweep.Target::path).containsExactly("/x");
    assertThat(state.read(new ReadOp.GetAcl("/x")))
        .isEqualTo(new OpResult.AclRead(Acl.READ_ONLY, state.tree.stat("/x")));
    assertThat(state.tree.at("/x").subtreeBytes()).isEqualTo(3);
    assertThat(state.tree.at("/").subtreeBytes()).isEqualTo(6);
    assertThat(state.digest()).isEqualTo(state.digestAnew());
  }
}
