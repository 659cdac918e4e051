package io.quorate.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application module has only {@code quorate-all} and its dependencies on the module path. */
class ModulePathTest {
  private static final Path APPLICATION = Path.of("src/test/module");

  @TempDir Path work;
  private String modulePath;

  @BeforeEach
  void findJars() throws IOException, URISyntaxException {
    Path jar = Path.of(Quorate.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    modulePath =
        jar + File.pathSeparator + Files.readString(Path.of("../all/target/libraries.classpath"));
  }

  @Test
  void recipes_compileAndRun_withoutSpringSecurity() throws IOException, InterruptedException {
    assertThat(compile(APPLICATION.resolve("billing/Main.java"))).isEmpty();
    Path output = work.resolve("output.txt");

    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      Process process =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "--module-path=" + modulePath + File.pathSeparator + work.resolve("classes"),
                  "--enable-native-access=io.quorate", // JDK 24 and later warn about Netty
                  "--module=billing/billing.Main",
                  ensemble.connectString())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).as(Files.readString(output)).isTrue();
      } finally {
        process.destroyForcibly();
      }
    }

    assertThat(Files.readAllLines(output))
        .filteredOn(line -> !line.startsWith("SLF4J"))
        .containsExactly(
            "locked true",
            "elected",
            "Limits[max=200]",
            "released true",
            "cached on",
            "http://10.0.0.7:8080",
            "key true",
            "The settings encrypt.* need the library"
                + " org.springframework.security:spring-security-crypto. Add it to the dependencies"
                + " of the application.");
  }

  @Test
  void internalPackages_doNotCompile() throws IOException {
    Path source =
        Files.writeString(
            work.resolve("Spy.java"),
            """
            package billing;
            class Spy {
              io.quorate.data.internal.WriteOp operation;
              io.quorate.recipes.lock.internal.LockQueue queue;
            }
            """);

    assertThat(compile(source))
        .contains("io.quorate.data.internal", "io.quorate.recipes.lock.internal")
        .contains("not.def.access.not.exported", "2 errors");
  }

  /** Returns the messages of the compiler. */
  private String compile(Path source) {
    StringWriter messages = new StringWriter();
    PrintWriter writer = new PrintWriter(messages);
    ToolProvider.findFirst("javac")
        .orElseThrow()
        .run(
            writer,
            writer,
            "-XDrawDiagnostics",
            "--module-path=" + modulePath,
            "--class-path=" + work,
            "-d",
            work.resolve("classes").toString(),
            APPLICATION.resolve("module-info.java").toString(),
            source.toString());
    return messages.toString();
  }
}
