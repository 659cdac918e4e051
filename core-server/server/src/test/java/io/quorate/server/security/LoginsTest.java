package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ServerConfig;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Failed logins slow down their address. */
class LoginsTest {
  private final BlockingQueue<String> failed = new LinkedBlockingQueue<>();
  private final Logins logins =
      new Logins(
          ServerConfig.defaults().auth(),
          "test",
          new Revocations((identities, reason) -> {}),
          (identities, reason) -> failed.add(reason));

  private void check(String address, Logins.Check<?> check) {
    logins.check(AddressQueuesTest.from(address), check, result -> {}, reason -> {});
  }

  @Test
  void slowGuessesOfManyAddresses_delayNoOtherAddress() throws Exception {
    CompletableFuture<Boolean> hashed = new CompletableFuture<>();
    for (int i = 1; i <= 10; i++) {
      check(
          "10.0.0." + i,
          () -> {
            throw new LoginRefusedException("wrong");
          });
      assertThat(failed.take()).isEqualTo("wrong");
      check("10.0.0." + i, hashed::join);
    }

    CompletableFuture<Boolean> served = new CompletableFuture<>();
    check("10.0.1.1", () -> served.complete(true));

    assertThat(served.get(20, TimeUnit.SECONDS)).isTrue();
    hashed.complete(true);
  }

  @Test
  void everyFailure_lengthensThePause_upToASecond() {
    assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofMillis(50));
    assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofMillis(100));
    for (int i = 0; i < 30; i++) {
      logins.recordFailure("10.0.0.1");
    }

    assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofSeconds(1));
    assertThat(logins.recordFailure("10.0.0.2")).isEqualTo(Duration.ofMillis(50));
  }

  @Test
  void wrongToken_isAudited_evenIfItsClientDoesNotWaitForTheAnswer() throws Exception {
    CompletableFuture<Boolean> blocking = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    logins.recordFailure("10.0.0.1");
    check("10.0.0.1", () -> blocking.complete(true) && released.join());
    blocking.get(20, TimeUnit.SECONDS);

    logins.check(AddressQueuesTest.from("10.0.0.1"), "token", new byte[1], user -> {}, why -> {});

    assertThat(failed.poll(20, TimeUnit.SECONDS)).contains("the token is not in");
    released.complete(true);
  }

  @Test
  void fullTableOfAddresses_stillCountsTheFailuresOfANewOne() {
    for (int i = 0; i < 140_000; i++) {
      logins.recordFailure("address " + i / 2);
    }

    for (int count = 1; count <= 20; count++) {
      assertThat(logins.recordFailure("10.0.0.1")).isEqualTo(Duration.ofMillis(50L * count));
      logins.recordFailure("other " + count);
    }
  }
}
