package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.shedlock.QuorateLockProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;

/** ShedLock's annotation works with one bean. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class SchedulerLockTest {
  @RegisterExtension final Applications applications = new Applications();

  @EnableSchedulerLock(defaultLockAtMostFor = "1ms")
  static class ShedLock {
    @Bean
    LockProvider lockProvider(Quorate quorate) {
      return new QuorateLockProvider(quorate, "/locks");
    }
  }

  static class Jobs {
    @SchedulerLock(name = "order:7")
    public void scheduled(Runnable work) {
      work.run();
    }

    @Locked("/locks/#{#key}")
    public void locked(String key, Runnable work) {
      work.run();
    }
  }

  @Test
  void schedulerLock_isTheSameLockAsLocked(EmbeddedEnsemble ensemble) {
    var application = applications.start(ensemble, ShedLock.class, Jobs.class);
    Jobs jobs = application.getBean(Jobs.class);
    List<Grant> grants = new ArrayList<>();
    Runnable record = () -> grants.add(application.getBean(CurrentGrant.class).get());

    jobs.scheduled(
        () -> {
          record.run();
          jobs.locked("order:7", record);
        });
    assertThat(grants).hasSize(2).containsOnly(grants.get(0));

    grants.clear();
    jobs.locked("order:7", () -> CompletableFuture.runAsync(() -> jobs.scheduled(record)).join());
    assertThat(grants).as("another thread skips the job").isEmpty();
    jobs.locked("order:7", () -> jobs.scheduled(record));
    assertThat(grants).hasSize(1);
  }

  /** ShedLock #2047. */
  @Test
  void shutdown_interruptsAJob_andKeepsItsLockUntilItEnds(EmbeddedEnsemble ensemble)
      throws InterruptedException {
    var application = applications.start(ensemble, ShedLock.class, Jobs.class);
    DistributedLock lock = Quorate.on(ensemble.client("other")).lock("/locks", "order:7");
    CompletableFuture<Void> closed = new CompletableFuture<>();

    application
        .getBean(Jobs.class)
        .scheduled(
            () -> {
              var unused =
                  CompletableFuture.runAsync(application::close).thenAccept(closed::complete);
              assertThatThrownBy(new CountDownLatch(1)::await)
                  .isInstanceOf(InterruptedException.class);
              ensemble.advance(Duration.ofSeconds(1));
              assertThat(lock.tryAcquireAsync().join()).isEmpty();
            });

    assertThat(closed).succeedsWithin(TIMEOUT);
    lock.acquire(TIMEOUT).close();
  }
}
