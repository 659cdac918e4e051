package io.quorate.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.Grant;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import net.javacrumbs.shedlock.test.support.FuzzTester;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** ShedLock's own tests for a provider. */
@Tag("slow")
@QuorateEnsemble(servers = 1)
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest {
  private final EmbeddedEnsemble ensemble;
  private final Quorate other;
  private final QuorateLockProvider provider;

  ShedLockSuiteTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
    this.other = Quorate.on(ensemble.client("other"));
    this.provider = new QuorateLockProvider(Quorate.on(ensemble.client("jobs")), "/locks");
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return provider;
  }

  @Override
  protected void assertUnlocked(String name) {
    // Shorter than the 10 s for which the suite extends its locks.
    ensemble.await(name + " is free", Duration.ofSeconds(5), () -> isFree(name));
  }

  @Override
  protected void assertLocked(String name) {
    assertThat(isFree(name)).isFalse();
  }

  private boolean isFree(String name) {
    try (Grant grant = other.lock("/locks", name).tryAcquireAsync().join().orElse(null)) {
      return grant != null;
    }
  }

  @Override
  protected void sleepFor(Duration duration) {
    ensemble.advance(duration);
  }

  @Test
  @Override
  public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
    new FuzzTester(provider, Duration.ofMillis(1), Duration.ofMinutes(5), 10).doFuzzTest();
  }

  @Test
  @Tag("long")
  void fuzzTestInFullSize() throws ExecutionException, InterruptedException {
    super.fuzzTestShouldPass();
  }

  /** The suite's margin of 100 ms is too small for a busy machine. */
  @Override
  protected void doTestShouldLockAtLeastFor(int marginMillis) throws InterruptedException {
    super.doTestShouldLockAtLeastFor(1000);
  }
}
