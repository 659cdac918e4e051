package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the documents about settings with the generated texts, or writes them. */
class ConfigReferenceTest {
  private static final String REWRITE =
      "To write it: mvn test -pl core-server/server -Dtest=ConfigReferenceTest"
          + " -Dquorate.test.jvmArgs=-Dquorate.rewrite=true";

  private static final Path EXAMPLE = Path.of("../distribution/src/main/conf/quorate.conf.example");

  static Stream<Arguments> documents() {
    return Stream.of(
        Arguments.of(Path.of("../../docs/operations/configuration.md"), ConfigReference.markdown()),
        Arguments.of(EXAMPLE, ConfigReference.example()));
  }

  @ParameterizedTest
  @MethodSource("documents")
  void document_showsTheSettingsThatThereAre(Path document, String generated) throws IOException {
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.createDirectories(document.toAbsolutePath().normalize().getParent());
      Files.writeString(document, generated);
    }

    assertThat(document).as(REWRITE).hasContent(generated);
  }

  @Test
  void example_isAConfigurationThatStarts() {
    Path data = EXAMPLE.toAbsolutePath().normalize().getParent().resolveSibling("data");
    assertThat(ConfigParser.read(EXAMPLE)).isEqualTo(ServerConfig.of("data.dir", data));
  }
}
