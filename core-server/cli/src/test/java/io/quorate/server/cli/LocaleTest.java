package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: command-line arguments keep their text in every locale. Method: the start script runs a
 * real JVM, and a shell passes the arguments byte by byte.
 */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class LocaleTest {
  private static final Path SCRIPT = Path.of("../distribution/src/main/bin/quorate");
  private static final String UMLAUT = "$(printf '\\303\\274')";

  private final EmbeddedEnsemble ensemble;
  @TempDir private Path home;

  LocaleTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  /** Creates a distribution whose only jar points to the class path of this test. */
  @BeforeEach
  void install() throws IOException {
    Files.copy(SCRIPT, Files.createDirectory(home.resolve("bin")).resolve("quorate"));
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            Arrays.stream(System.getProperty("java.class.path").split(":"))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    Path jar = Files.createDirectory(home.resolve("lib")).resolve("all.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  private record Run(int exitCode, String said) {}

  /** Runs {@code quorate} with the words that a shell makes of {@code arguments}. */
  private Run quorate(Map<String, String> locale, String arguments)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "sh " + home.resolve("bin/quorate") + " " + arguments);
    builder.environment().keySet().removeIf(name -> name.matches("LANG.*|LC_.*|QUORATE_.*"));
    builder.environment().put("QUORATE_CONNECT", ensemble.connectString());
    builder.environment().putAll(locale);
    Process process = builder.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Run(process.waitFor(), said);
  }

  @Test
  void withoutALocale_textIsUtf8() throws Exception {
    Run created = quorate(Map.of(), "create /" + UMLAUT + " " + UMLAUT);

    assertThat(created).isEqualTo(new Run(0, "/ü\n"));
    assertThat(CommandRun.of(ensemble.connectString(), "get", "/ü").out()).isEqualTo("ü\n");
  }

  @Test
  void commandUnderALock_keepsItsArgumentsAndItsLocale() throws Exception {
    Run run =
        quorate(Map.of("LC_ALL", "POSIX"), "lock /l -- sh -c 'echo \"$1 $LC_ALL\"' sh " + UMLAUT);

    assertThat(run).isEqualTo(new Run(0, "ü POSIX\n"));
  }

  @Test
  void bytesThatAreNoText_areRefused() throws Exception {
    Run run = quorate(Map.of(), "create /damaged \"$(printf 'a\\377b')\"");

    assertThat(run.exitCode()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.said()).startsWith("quorate: argument 3 is not valid text in the encoding");
  }
}
