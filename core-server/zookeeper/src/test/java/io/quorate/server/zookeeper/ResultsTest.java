package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResultsTest {
  /** The error codes that kazoo 2.8 knows. After any other code, its connection hangs. */
  private static final Set<Integer> KNOWN_TO_KAZOO =
      Set.of(
          0, -1, -2, -3, -4, -5, -6, -7, -8, -100, -101, -102, -103, -108, -110, -111, -112, -113,
          -114, -115, -118, -119);

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"QUOTA_EXCEEDED", "NEW_CONFIG_NO_QUORUM"}) // ZooKeeper itself answers with these
  void errors_areKnownToOldClients(ErrorCode code) {
    assertThat(KNOWN_TO_KAZOO).contains(Results.error(new OpResult.Failure(code, 0, 1, 2)));
  }
}
