package io.quorate.samples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cp.CPMap;
import com.hazelcast.cp.ISemaphore;
import com.hazelcast.cp.lock.FencedLock;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.Watch;
import io.quorate.docs.JavaBlock;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RSemaphore;

/**
 * Goal: the migration page for other libraries is correct and complete. Method: compiles each pair
 * of blocks, the first against that library and the second against Quorate. It also checks that
 * each section mentions the methods of the library's main classes.
 */
@Tag("slow")
class MigrationPageTest {
  private static final Path FILE = Path.of("..", "..", "docs", "migrate-from-java-libraries.md");

  /**
   * The section of the page about one library.
   *
   * @param imports what its blocks need
   * @param helpers what its blocks leave out
   * @param complete classes whose methods all have an equivalent in the page
   */
  private record Page(String library, String imports, String helpers, List<Class<?>> complete) {
    String text() throws IOException {
      String all = Files.readString(FILE);
      int start = all.indexOf("\n## " + library + "\n");
      int end = all.indexOf("\n## ", start + 1);
      return all.substring(start, end < 0 ? all.length() : end);
    }

    @Override
    public String toString() {
      return library;
    }
  }

  private static final List<Page> PAGES =
      List.of(
          new Page(
              "Curator",
              """
              import org.apache.curator.*;
              import org.apache.curator.framework.*;
              import org.apache.curator.framework.recipes.cache.*;
              import org.apache.curator.framework.recipes.leader.*;
              import org.apache.curator.framework.recipes.locks.*;
              import org.apache.curator.framework.recipes.nodes.*;
              import org.apache.curator.framework.recipes.shared.*;
              import org.apache.curator.framework.recipes.watch.*;
              import org.apache.curator.retry.*;
              import org.apache.curator.test.*;
              import org.apache.curator.utils.DefaultTracerDriver;
              import org.apache.curator.x.async.*;
              import org.apache.curator.x.async.migrations.*;
              import org.apache.curator.x.async.modeled.*;
              import org.apache.curator.x.discovery.*;
              import org.apache.curator.x.discovery.strategies.*;
              import org.apache.zookeeper.CreateMode;
              import org.apache.zookeeper.data.Stat;
              """,
              """
              static CuratorFramework client;
              static ServiceDiscovery<Void> discovery;
              """,
              List.of()),
          new Page(
              "Redisson",
              """
              import org.redisson.Redisson;
              import org.redisson.api.*;
              import org.redisson.api.options.LocalCachedMapOptions;
              import org.redisson.config.Config;
              """,
              """
              static RedissonClient redisson;
              """,
              List.of(
                  RLock.class,
                  RFencedLock.class,
                  RSemaphore.class,
                  RPermitExpirableSemaphore.class)),
          new Page(
              "Hazelcast",
              """
              import com.hazelcast.config.Config;
              import com.hazelcast.core.*;
              import com.hazelcast.cp.*;
              import com.hazelcast.cp.lock.FencedLock;
              """,
              """
              static CPSubsystem cp;
              """,
              List.of(FencedLock.class, ISemaphore.class, CPMap.class)),
          new Page(
              "jetcd",
              """
              import io.etcd.jetcd.*;
              import io.etcd.jetcd.election.LeaderKey;
              import io.etcd.jetcd.kv.*;
              import io.etcd.jetcd.op.*;
              import io.etcd.jetcd.options.*;
              import io.etcd.jetcd.support.Observers;
              import java.nio.charset.StandardCharsets;
              """,
              """
              static Client client;
              static KV kv;
              static Lease leases;
              static long lease;
              static Election election;
              static Election.Listener listener;
              static LeaderKey term;
              static ByteSequence bytes(String text) {
                return ByteSequence.from(text, StandardCharsets.UTF_8);
              }
              """,
              List.of(KV.class, Txn.class, Lease.class, Lock.class, Election.class, Watch.class)));

  private static final String JDK =
      """
      import java.math.BigInteger;
      import java.time.Duration;
      import java.util.*;
      import java.util.concurrent.*;
      """;

  private static final String QUORATE =
      """
      import io.quorate.*;
      import io.quorate.client.*;
      import io.quorate.data.*;
      import io.quorate.recipes.*;
      import io.quorate.recipes.cache.*;
      import io.quorate.recipes.config.*;
      import io.quorate.recipes.discovery.*;
      import io.quorate.recipes.group.*;
      import io.quorate.recipes.leader.*;
      import io.quorate.recipes.lock.*;
      import io.quorate.server.embedded.*;
      """;

  /** Stubs for the reader's own code. */
  private static final String HELPERS =
      """
      interface Work { void cancel(); }
      interface Jobs { void start(); void stop(); }
      record Customer(String name) {}
      record Limits(int max) {
        static final Limits DEFAULT = new Limits(10);
        Limits withMax(int changed) { return new Limits(changed); }
      }
      static Work work;
      static Jobs jobs;
      static byte[] v;
      static void show(Object... anything) {}
      static void compute() {}
      static void resize(int max) {}
      static void write(long token) {}
      static void reload(String id) {}
      """;

  private static final String QUORATE_HELPERS =
      HELPERS
          + """
          static io.micrometer.core.instrument.MeterRegistry registry;
          static QuorateClient client;
          static Quorate quorate;
          static Grant grant;
          """;

  @TempDir private Path classes;

  @ParameterizedTest
  @FieldSource("PAGES")
  void blocksOfTheLibrary_compile(Page page) throws IOException {
    String imports = JDK + page.imports;
    assertThat(JavaBlock.problems(blocks(page, 0), imports, HELPERS + page.helpers, classes))
        .isEmpty();
  }

  @Test
  void blocksOfQuorate_compile() throws IOException {
    List<JavaBlock> all = new ArrayList<>();
    for (Page page : PAGES) {
      all.addAll(blocks(page, 1));
    }
    assertThat(JavaBlock.of(Files.readString(FILE))).hasSize(2 * all.size()).hasSizeGreaterThan(8);
    assertThat(problemsWithQuorate(all)).isEmpty();
    assertThat(problemsWithQuorate(blocks(PAGES.get(0), 0))).isNotEmpty();
  }

  private List<String> problemsWithQuorate(List<JavaBlock> blocks) {
    return JavaBlock.problems(blocks, JDK + QUORATE, QUORATE_HELPERS, classes);
  }

  /** The first or the second block of each pair. */
  private static List<JavaBlock> blocks(Page page, int position) throws IOException {
    List<JavaBlock> all = JavaBlock.of(page.text());
    List<String> libraries = List.of(page.library, "Quorate");
    List<JavaBlock> found = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      assertThat(all.get(i).code()).startsWith("// " + libraries.get(i % 2) + "\n");
      if (i % 2 == position) {
        found.add(all.get(i));
      }
    }
    assertThat(all).hasSize(2 * found.size()).isNotEmpty();
    return found;
  }

  /** A method with a future has the name of the method that waits, and needs no line of its own. */
  @ParameterizedTest
  @FieldSource("PAGES")
  void everyCall_hasAnEquivalent(Page page) throws IOException {
    String text = page.text();
    TreeSet<String> missing = new TreeSet<>();
    for (Class<?> each : page.complete) {
      for (Method method : each.getDeclaredMethods()) {
        String name = method.getName();
        boolean called =
            Modifier.isPublic(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers())
                && !name.endsWith("Async");
        if (called && !Pattern.compile("\\b" + name + "\\b").matcher(text).find()) {
          missing.add(each.getSimpleName() + "." + name);
        }
      }
    }
    assertThat(missing).isEmpty();
  }
}
