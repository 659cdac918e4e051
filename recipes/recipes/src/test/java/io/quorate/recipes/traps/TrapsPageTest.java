package io.quorate.recipes.traps;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Goal: {@code docs/recipes/internals/traps.md} lists what is tested. Method: generates the page
 * from the contracts. {@code -Dquorate.test.jvmArgs=-Dquorate.rewrite=true} rewrites it.
 */
class TrapsPageTest {
  private static final Path PAGE = Path.of("../../docs/recipes/internals/traps.md");
  private static final Path TESTS = Path.of("src/test/java");

  private static final List<RecipeContract> CONTRACTS =
      List.of(
          new LockContractTest(),
          new CachedLockContractTest(),
          new ReadWriteLockContractTest(),
          new SemaphoreContractTest(),
          new MultiLockContractTest(),
          new LeaderContractTest(),
          new ConfigContractTest(),
          new ConfigTreeContractTest(),
          new NearCacheContractTest(),
          new TreeCacheContractTest(),
          new DiscoveryContractTest(),
          new AtomicLongContractTest(),
          new IdsContractTest(),
          new LatchContractTest(),
          new BarrierContractTest(),
          new DoubleBarrierContractTest(),
          new PersistentNodeContractTest(),
          new GroupContractTest(),
          new PartitionerContractTest(),
          new QueueContractTest());

  @Test
  void page_isWhatTheContractsSay() throws IOException {
    String page = page();
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, page, UTF_8);
    }
    assertThat(Files.readString(PAGE, UTF_8)).isEqualTo(page);
  }

  @Test
  void everyContract_isOnThePage() throws IOException {
    try (Stream<Path> files = Files.list(TESTS.resolve("io/quorate/recipes/traps"))) {
      assertThat(files.filter(file -> file.toString().endsWith("ContractTest.java")))
          .hasSize(CONTRACTS.size());
    }
  }

  @Test
  void testsThatReasonsName_exist() throws IOException {
    List<String> names;
    try (Stream<Path> files = Files.walk(TESTS)) {
      names = files.map(file -> file.getFileName().toString()).toList();
    }
    Pattern named = Pattern.compile("`(\\w+Test)`");
    for (RecipeContract contract : CONTRACTS) {
      for (CommonTrap trap : CommonTrap.values()) {
        String reason = contract.reason(trap);
        for (Matcher each = named.matcher(reason == null ? "" : reason); each.find(); ) {
          assertThat(names).contains(each.group(1) + ".java");
        }
      }
    }
  }

  private static String page() {
    StringBuilder page =
        new StringBuilder(
            """
            # Failures that every recipe handles

            Each row is a failure and the behaviour that we expect. "tested" means that `RecipeContract` tests it with three real
            servers, mostly through a proxy that drops, delays and duplicates messages. A number refers to a note below the table,
            which names another test or explains why none is needed. `TrapsPageTest` generates this page.

            """);
    page.append("| trap |");
    CONTRACTS.forEach(contract -> page.append(' ').append(contract.recipe()).append(" |"));
    page.append("\n| --- |").append(" --- |".repeat(CONTRACTS.size())).append('\n');
    Map<String, Integer> numbers = new TreeMap<>();
    List<String> notes = new ArrayList<>();
    for (CommonTrap trap : CommonTrap.values()) {
      page.append("| **").append(trap.id()).append("** ").append(trap.text).append(" |");
      for (RecipeContract contract : CONTRACTS) {
        String reason = contract.reason(trap);
        if (reason == null) {
          page.append(" tested |");
        } else {
          if (!numbers.containsKey(reason)) {
            notes.add(reason);
            numbers.put(reason, notes.size());
          }
          page.append(" [").append(numbers.get(reason)).append("] |");
        }
      }
      page.append('\n');
    }
    page.append('\n');
    for (int i = 0; i < notes.size(); i++) {
      page.append(i + 1).append(". ").append(notes.get(i)).append('\n');
    }
    return page.toString();
  }
}
