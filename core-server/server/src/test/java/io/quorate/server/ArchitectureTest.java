package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ArchitectureContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the architecture rules for the packages of this module. */
class ArchitectureTest extends ArchitectureContract {
  private static final Path SERVER = Path.of("src/main/java/io/quorate/server");
  private static final Path CLIENT = Path.of("../../core-client/client/src/main");

  /** The replicated state, its audit log, and the protocol. */
  private static final List<Path> CORE =
      Stream.concat(
              Stream.of("statemachine", "tree", "session", "access", "watch", "codec", "audit")
                  .map(SERVER::resolve),
              Stream.of("proto", "java/io/quorate/data", "java/io/quorate/protocol")
                  .map(CLIENT::resolve))
          .toList();

  /** The folder {@code /zookeeper/config} is ZooKeeper's own, and has a constant. */
  private static final Pattern RECIPE_WORD =
      Pattern.compile(
          "(?i:rollout|candidate|caller|drain|mirror)|\\bgit(?![a-z])|Git(?![a-z])|GIT(?![A-Z])|(?<!ROOT"
              + " \\+ \")/config\\b|\"config\"|\\bconfig/"
              + "|\\b(lock|read|write|permits|latch|lease)-(\"|\\d)|~(broken|hold|delay)|__(READ|WRIT)__|_c_");

  @Test
  void stateMachineAndProtocol_haveNoWordOfARecipe() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path folder : CORE) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          RECIPE_WORD
              .matcher(Files.readString(file))
              .results()
              .forEach(word -> found.add(word.group() + " in " + file.getFileName()));
        }
      }
    }
    assertThat(found).as("The core offers general primitives, see ADR 0053").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ROLLOUT_REQUIRED",
        "isCandidate",
        "CALLERS",
        "a drain",
        "a Git hash",
        "gitCommit",
        "\"config\"",
        "/a/config/",
        "\"lock-\"",
        "~broken."
      })
  void plantedWord_isFound(String text) {
    assertThat(text).containsPattern(RECIPE_WORD);
  }
}
