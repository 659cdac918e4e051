package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application at the top of {@code docs/spring.md} compiles as it stands there, and works. */
@QuorateEnsemble(servers = 1)
class SpringPageTest {
  @TempDir private Path directory;

  /** Returns the code blocks of one language in the section "Get started". */
  private static List<String> blocks(String language) throws Exception {
    String page = Files.readString(Path.of("..", "..", "docs", "spring.md"));
    String section = page.substring(page.indexOf("## Get started"), page.indexOf("## Locks"));
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(section)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firstApplication_doesTheFourJobs(
      boolean isEmbedded, EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    Path folder = Files.createDirectory(directory.resolve("central"));
    List<String> sources = blocks("java");
    assertThat(sources).hasSize(2);
    Path first = Files.writeString(directory.resolve("Shop.java"), sources.get(0));
    Path second = Files.writeString(directory.resolve("Billing.java"), sources.get(1));
    Files.writeString(
        directory.resolve("application.properties"), String.join("", blocks("properties")));
    String libraries =
        Stream.of(System.getProperty("surefire.test.class.path").split(File.pathSeparator))
            .filter(entry -> entry.endsWith(".jar"))
            .filter(
                entry ->
                    !entry.matches(".*(jdbc|actuator|integration|test|junit|reactor)[^/]*")
                        || (isEmbedded && entry.contains("quorate-test-kit")))
            .collect(Collectors.joining(File.pathSeparator));
    String[] compile = {
      "-parameters", "-cp", libraries, "-d", "" + directory, "" + first, "" + second
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, compile)).isZero();

    File log = directory.resolve("log").toFile();
    Process shop =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                directory + File.pathSeparator + libraries,
                "shop.Shop",
                "--server.port=0",
                "--quorate.connect=" + (isEmbedded ? "embedded" : ensemble.connectString()),
                "--quorate.config.embedded-folder=" + folder)
            .redirectErrorStream(true)
            .redirectOutput(log)
            .start();
    try {
      awaitLine(ensemble, shop, log, "charged 7, limit 100");
      if (isEmbedded) {
        Files.writeString(folder.resolve("shop.yml"), "limits.max: 200");
      } else {
        Quorate.on(client).config("/config/shop/limits.max", Codec.TEXT).set("200");
      }
      awaitLine(ensemble, shop, log, "charged 7, limit 200");
    } finally {
      shop.destroyForcibly().waitFor();
    }
  }

  private static void awaitLine(EmbeddedEnsemble ensemble, Process shop, File log, String line) {
    ensemble.await(
        line, Duration.ofMinutes(2), () -> !shop.isAlive() || contentOf(log).contains(line));
    assertThat(contentOf(log)).contains(line);
  }
}
