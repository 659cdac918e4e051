package io.quorate.recipes.reaper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.CreateOptions;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.recipes.Grant;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.FakeClient;
import io.quorate.recipes.lock.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Goal: the reaper deletes parents that stay empty, and nothing else. Method: real clients on a
 * real ensemble. A test checks that a znode has stayed only after a later candidate has been
 * deleted.
 */
class ParentReaperTest extends EnsembleFixture {
  private static final Duration SOON = Duration.ofMillis(50);

  private QuorateClient admin;

  @BeforeEach
  void makeRoot(TestInfo test) throws InterruptedException {
    admin = client("admin");
    path = "/" + test.getTestMethod().orElseThrow().getName();
    admin.create(path, null);
  }

  private ParentReaper reaper(String name) {
    return Quorate.on(client(name)).reaper(path).emptyFor(SOON);
  }

  /** Creates a parent whose only child has been deleted. */
  private String empty(String name) throws InterruptedException {
    String parent = path + "/" + name;
    admin.create(parent, null);
    admin.create(parent + "/child", null);
    admin.delete(parent + "/child");
    return parent;
  }

  private boolean exists(String znode) throws InterruptedException {
    return admin.exists(znode).isPresent();
  }

  @Test
  void onlyParentsWithoutAnythingElse_areFound_andADryRunDeletesNothing()
      throws InterruptedException {
    String plain = empty("plain");
    String nested = empty("nested") + "/deeper";
    admin.create(nested, null);
    admin.create(nested + "/child", null);
    admin.delete(nested + "/child");
    admin.set(empty("with-data"), "x".getBytes(UTF_8));
    admin.setExpiry(empty("with-expiry"), Duration.ofHours(1));
    admin.create(path + "/leaf", null);
    admin.create(empty("in-use") + "/child", "x".getBytes(UTF_8));

    assertThat(get(reaper("a").findAsync())).containsExactly(nested, plain);
    assertThat(exists(plain)).isTrue();
    assertThat(get(Quorate.on(admin).reaper(plain, path + "/never").findAsync())).isEmpty();
  }

  @Test
  void emptyParents_goLevelByLevel_andRootsStay_withSeveralReapers() throws InterruptedException {
    String outer = empty("outer");
    admin.create(outer + "/inner", null);
    admin.create(outer + "/inner/child", null);
    admin.delete(outer + "/inner/child");
    BlockingQueue<String> reaped = new LinkedBlockingQueue<>();
    try (ParentReaper one = reaper("one").onReaped(reaped::add).start();
        ParentReaper two = reaper("two").onReaped(reaped::add).start()) {
      assertThat(List.of(take(reaped), take(reaped))).containsExactly(outer + "/inner", outer);

      String last = empty("last");
      assertThat(take(reaped)).isEqualTo(last);

      assertThat(exists(path)).isTrue();
      assertThat(one).isNotEqualTo(two);
    }
  }

  /**
   * Returns a client that creates and deletes a child of {@code busy} each time it reads that
   * znode.
   */
  private QuorateClient lookingAt(String busy, QuorateClient client) {
    return FakeClient.of(
        (self, method, arguments) -> {
          if (method.getName().equals("spi")) {
            return FakeClient.spi(
                (spi, call, values) ->
                    call.getName().equals("forRecipes")
                        ? self
                        : FakeClient.call(client.spi(), call, values));
          }
          if (!method.getName().equals("childrenPageAsync") || !arguments[0].equals(busy)) {
            return FakeClient.call(client, method, arguments);
          }
          get(admin.createAsync(busy + "/child", null));
          get(admin.deleteAsync(busy + "/child"));
          return client.syncAsync().thenCompose(done -> client.childrenPageAsync(busy, "", 1));
        });
  }

  @Test
  void parentInWhichAChildCameAndWentBetweenTwoLooks_stays() throws InterruptedException {
    String busy = empty("busy");
    BlockingQueue<String> reaped = new LinkedBlockingQueue<>();
    QuorateClient client = lookingAt(busy, client("a"));
    try (ParentReaper reaper =
        Quorate.on(client).reaper(path).emptyFor(SOON).onReaped(reaped::add).start()) {
      assertThat(reaper).isNotNull();
      for (int i = 0; i < 3; i++) {
        String idle = empty("idle" + i);
        assertThat(take(reaped)).isEqualTo(idle);
      }
      assertThat(exists(busy)).isTrue();
    }
  }

  @Test
  void whatMayNotBeDeleted_isToldOnce_andTheOthersGo() throws InterruptedException {
    CreateOptions noDelete =
        CreateOptions.of(CreateMode.PERSISTENT)
            .withAcl(List.of(new Acl(Acl.READ | Acl.CREATE, Identity.ANYONE)));
    String closed = path + "/closed";
    admin.create(closed, null, noDelete);
    admin.create(closed + "/parent", null, CreateOptions.DEFAULT.withAcl(Acl.OPEN));
    admin.create(closed + "/parent/child", null);
    admin.delete(closed + "/parent/child");
    BlockingQueue<QuorateException> problems = new LinkedBlockingQueue<>();
    BlockingQueue<String> reaped = new LinkedBlockingQueue<>();
    try (ParentReaper reaper = reaper("a").onReaped(reaped::add).onProblem(problems::add).start()) {
      assertThat(reaper).isNotNull();
      assertThat(take(problems))
          .isInstanceOfSatisfying(
              OperationException.class,
              refusal -> assertThat(refusal.path()).isEqualTo(closed + "/parent"));
      for (int i = 0; i < 3; i++) {
        String open = empty("open" + i);
        assertThat(take(reaped)).isEqualTo(open);
      }
      assertThat(problems).isEmpty();
    }
  }

  @Test
  void locksBelowIt_areGrantedOnAndOn_withGrowingTokens() throws InterruptedException {
    DistributedLock lock = Quorate.on(admin).lock(path + "/lock");
    BlockingQueue<String> reaped = new LinkedBlockingQueue<>();
    try (ParentReaper reaper = reaper("a").onReaped(reaped::add).start()) {
      assertThat(reaper).isNotNull();
      long token = 0;
      for (int i = 0; i < 3; i++) {
        try (Grant grant = lock.acquire(LONG)) {
          assertThat(grant.fencingToken()).isGreaterThan(token);
          token = grant.fencingToken();
        }
        assertThat(take(reaped)).isEqualTo(lock.path());
      }
    }
  }

  @Test
  void badArguments_areRefused() {
    Quorate quorate = Quorate.on(admin);
    assertThatThrownBy(quorate::reaper).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> quorate.reaper("a")).hasMessageContaining("'a'");
    assertThatThrownBy(() -> quorate.reaper("/a").emptyFor(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
