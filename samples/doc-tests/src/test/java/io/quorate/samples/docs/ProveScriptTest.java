package io.quorate.samples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/prove} in a repository with small runs of its own. */
@Tag("programs")
class ProveScriptTest {
  private static final String PROVE = ".ci/prove --dir proof ";

  @TempDir private Path root;

  @BeforeEach
  void copyTheScript() throws Exception {
    sh(
        0,
        "git init -q; mkdir .ci; cp '%s'/{prove,install.sh} .ci"
            .formatted(Path.of("../../.ci").toAbsolutePath()));
  }

  private void commit(String runs) throws Exception {
    Files.writeString(root.resolve(".ci/runs.sh"), runs);
    sh(0, "git add .ci; git -c user.name=a -c user.email=a commit -q --no-gpg-sign -m runs");
  }

  private String sh(int exitCode, String script) throws Exception {
    Process process =
        new ProcessBuilder("bash", "-c", script)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  @Test
  void interruptedProof_continues_andANewCommitBeginsAgain() throws Exception {
    commit("run a 1 true; run b 1 'if mkdir ../once; then kill -9 $$; fi'; run c 1 true");
    sh(137, PROVE);
    assertThat(sh(1, PROVE + "--table")).containsSubsequence("passed", "unfinished", "not run");
    assertThat(sh(0, PROVE)).contains("== b", "== c").doesNotContain("== a");

    commit("run a 1 true; run b 1 true");
    assertThat(sh(0, PROVE + "a")).contains("== a").doesNotContain("== b");
    sh(1, PROVE + "--table");
    assertThat(sh(1, PROVE + "typo")).contains("found 'typo'");
  }

  @Test
  void failedStep_andBlindChecker_failTheirRun() throws Exception {
    commit(
        """
        run step 1 'false; true'
        run blind 1 'rejects found echo found; true'
        run crashed 1 'rejects found false; true'
        run sharp 1 'rejects found sh -c "echo found; exit 1"'
        """);

    assertThat(sh(1, PROVE))
        .containsPattern(
            "step .*FAILED.*\n. blind .*FAILED.*\n. crashed .*FAILED.*\n. sharp .*passed");
  }
}
