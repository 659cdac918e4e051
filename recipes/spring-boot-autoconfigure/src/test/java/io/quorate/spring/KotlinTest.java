package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.kotlin.cli.common.ExitCode;
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles each way to call a method twice: on the bean itself, and on its injected proxy. */
@Tag("slow")
class KotlinTest {
  /** X stands for the receiver. */
  private static final List<String> CALLS =
      """
      fun outer() = runBlocking { X.go() }
      fun outer() = runBlocking { launch { delay(1); withContext(Dispatchers.IO) { X.go() } } }
      fun outer() = sequence { yield(X.go()) }
      val later by lazy { X.go() }
      fun outer() = object : Runnable { override fun run() { X.go() } }
      fun outer(): () -> Int = X::go
      fun outer(): suspend () -> Unit = X::go
      fun outer() = Runnable(X::go)
      fun outer() = X.withDefault()
      fun inner(n: Int = X.go()) {}; fun outer() = inner()
      fun outer() { fun local() { X.go() }; local() }
      inner class A { inner class B { fun run() = X.go() } }
      fun outer() = inlined { X.go() }
      fun outer() = with(X) { go() }
      """
          .lines()
          .toList();

  private static final String SOURCE =
      """
      package NAME
      import io.quorate.spring.Locked
      import kotlinx.coroutines.*
      open class Bean(private val proxy: Bean) {
        @Locked("/locks/a") open fun go() = 1
        @Locked("/locks/a") open fun withDefault(n: Long = 1) = n
        CALL
      }
      inline fun inlined(crossinline work: () -> Int) = suspend { work() }
      """;

  @TempDir private static Path directory;

  static List<String> calls() {
    return CALLS;
  }

  @BeforeAll
  static void compile() throws IOException {
    for (String call : CALLS) {
      write("direct" + CALLS.indexOf(call), call.replace("X", "this@Bean"));
      write("proxied" + CALLS.indexOf(call), call.replace("X", "proxy"));
    }
    String classPath =
        Stream.of(
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"))
                    .split(File.pathSeparator))
            .filter(entry -> entry.matches(".*(kotlin-stdlib|kotlinx-coroutines|classes).*"))
            .collect(Collectors.joining(File.pathSeparator));
    String folder = directory.toString();
    assertThat(
            new K2JVMCompiler()
                .exec(
                    System.err,
                    "-no-stdlib",
                    "-no-reflect",
                    "-nowarn",
                    "-cp",
                    classPath,
                    "-d",
                    folder,
                    folder))
        .isEqualTo(ExitCode.OK);
  }

  private static void write(String name, String call) throws IOException {
    Files.writeString(
        directory.resolve(name + ".kt"), SOURCE.replace("NAME", name).replace("CALL", call));
  }

  @ParameterizedTest
  @MethodSource("calls")
  void call_isRefusedUnlessItUsesTheProxy(String call) throws Exception {
    try (URLClassLoader classes = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      Class<?> direct = classes.loadClass("direct" + CALLS.indexOf(call) + ".Bean");
      Class<?> proxied = classes.loadClass("proxied" + CALLS.indexOf(call) + ".Bean");

      assertThatThrownBy(() -> SelfCalls.requireNone(direct, AdvisedMethod.of(direct)))
          .hasMessageContaining("calls it directly");
      SelfCalls.requireNone(proxied, AdvisedMethod.of(proxied));
    }
  }
}
