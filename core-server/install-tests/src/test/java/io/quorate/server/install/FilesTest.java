package io.quorate.server.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The package, the scripts and the workflows, with the usual checker of each. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FilesTest {
  private final Shell shell = new Shell("files");

  @Test
  void package_passesLintian() {
    System.out.println(shell.run("lintian --allow-root --fail-on error quorate.deb"));
  }

  @Test
  void manualPages_haveNoWarning() {
    assertThat(
            shell.run(
                "for page in share/man/*/*; do man --warnings -l $page 2>&1 >/dev/null; done"))
        .isEmpty();
  }

  @Test
  void workflows_passActionlint() {
    shell.run("cd %s; actionlint .github/workflows/*".formatted(Shell.REPOSITORY));
  }

  @Test
  void scripts_passShellcheck() {
    shell.run(
        "cd %s/core-server; shellcheck -x --severity warning ../.ci/{run,prove,deploy,plant-*,*.sh} ../samples/bin/* ../recipes/bin/* install-tests/bin/* $(find cli/src -name '*.sh') distribution/src/{build/*,main/{bin/{archive-classes,quorate,quorate-setup},image/*,debian/p*}}"
            .formatted(Shell.REPOSITORY));
    shell.run("cd %s/samples/languages/shell; shellcheck -x *.sh".formatted(Shell.REPOSITORY));
  }

  /** Only a release builds that Javadoc, so nothing else would notice a missing library. */
  @Test
  void javadocOfQuorateAll_getsEachOptionalLibraryOfTheRecipes() {
    List<String> optional =
        shell
            .run(
                "grep -B 2 '<optional>' %s/recipes/recipes/pom.xml | grep -o '<artifactId>.*'"
                    .formatted(Shell.REPOSITORY))
            .lines()
            .toList();

    assertThat(optional).isNotEmpty();
    assertThat(shell.run("cat %s/recipes/all/pom.xml".formatted(Shell.REPOSITORY)))
        .contains(optional);
  }

  @Test
  void notice_namesExactlyTheLibraries() throws IOException {
    List<String> prefixes =
        Stream.of(Files.readString(shell.directory.resolve("NOTICE")).split("\\s"))
            .filter(word -> word.endsWith("-*"))
            .map(word -> word.replace("*", ""))
            .toList();
    List<String> jars =
        shell.run("ls lib").lines().filter(jar -> !jar.startsWith("quorate-")).toList();

    assertThat(jars).isNotEmpty().allMatch(jar -> prefixes.stream().anyMatch(jar::startsWith));
    assertThat(prefixes).allMatch(prefix -> jars.stream().anyMatch(jar -> jar.startsWith(prefix)));
  }
}
