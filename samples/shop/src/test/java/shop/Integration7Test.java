package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.QuorateLockRegistryAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** The lock registry with Spring Integration 7. The numbers are issues of that project. */
@QuorateEnsemble(servers = 1)
class Integration7Test {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Duration TTL = Duration.ofMillis(300);

  private static AnnotationConfigApplicationContext application;
  private static LockRegistry<DistributedLock> registry;

  record Service(LockRegistry<DistributedLock> registry) {}

  @BeforeAll
  static void start(EmbeddedEnsemble ensemble) {
    application = new AnnotationConfigApplicationContext();
    application.registerBean(Quorate.class, () -> Quorate.connect(ensemble.connectString()));
    application.register(QuorateLockRegistryAutoConfiguration.class, Service.class);
    application.refresh();
    registry = application.getBean(Service.class).registry();
  }

  @AfterAll
  static void stop() {
    application.close();
  }

  private static String onAnotherThread(String key, Duration wait) throws Exception {
    FutureTask<String> task =
        new FutureTask<>(() -> registry.executeLocked(key, wait, () -> "ran"));
    new Thread(task).start();
    return task.get();
  }

  /** #2971. */
  @Test
  void executeLocked_isReentrant_andExcludesOtherThreads() throws Exception {
    registry.executeLocked(
        "a",
        () -> {
          assertThat(registry.executeLocked("a", LONG, () -> "ran")).isEqualTo("ran");
          assertThatThrownBy(() -> onAnotherThread("a", Duration.ZERO))
              .hasCauseInstanceOf(TimeoutException.class);
        });

    assertThat(onAnotherThread("a", LONG)).isEqualTo("ran");
  }

  /** #1888, #2660, #3401, #3821 and #8687. */
  @Test
  void ttl_freesTheLockAlsoForAThreadOfTheSameProcess() throws Exception {
    registry.obtain("b").lock(TTL);
    assertThat(registry.obtain("c").tryLock(LONG, TTL)).isTrue();

    for (String key : List.of("b", "c")) {
      assertThat(onAnotherThread(key, LONG)).isEqualTo("ran");
      assertThatThrownBy(registry.obtain(key)::unlock).isInstanceOf(GrantLostException.class);
      assertThat(registry.executeLocked(key, LONG, () -> "again")).isEqualTo("again");
    }
  }

  @Test
  void lockWithATtl_keepsTheContractOfLock() throws Exception {
    DistributedLock lock = registry.obtain("d");
    assertThat(List.of(lock).indexOf(lock)).isZero();
    assertThatThrownBy(() -> lock.lock(Duration.ZERO)).hasMessageContaining("positive TTL");
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryLock(LONG, LONG)).isInstanceOf(InterruptedException.class);

    lock.lock(LONG);
    assertThat(lock.tryLock(Duration.ZERO, LONG)).isTrue();
    lock.unlock();
    lock.unlock();

    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }
}
