package io.quorate.samples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.JavaBlock;
import io.quorate.samples.clients.Program;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts programs in one directory. Closing kills them and their children. */
final class Programs implements AutoCloseable {
  static final List<String> JVM =
      List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  final Path directory;
  private final List<String> environment = new ArrayList<>();
  private final List<Program> started = new ArrayList<>();

  Programs(Path directory) {
    this.directory = directory;
  }

  /** Sets an environment variable for the programs that start from now on. */
  void set(String variable, Object value) {
    environment.add(variable + "=" + value);
  }

  Program start(List<String> command) {
    List<String> all = new ArrayList<>(List.of("env", "-C", directory.toString()));
    all.addAll(environment);
    all.addAll(command);
    Program program = new Program(all);
    started.add(program);
    return program;
  }

  /** Starts a class from the directory, with the libraries of this build. */
  Program java(String mainClass, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM);
    command.addAll(List.of("-cp", "." + File.pathSeparator + JavaBlock.classPath(), mainClass));
    command.addAll(List.of(arguments));
    return start(command);
  }

  /** Waits for the successful end of a program, and returns its remaining output. */
  static String awaitSuccess(Program program) throws InterruptedException {
    String output = String.join("\n", program.awaitEnd());
    assertThat(program.exitCode()).as("the exit code after %s", output).isZero();
    return output;
  }

  @Override
  public void close() {
    for (Program program : started) {
      List<ProcessHandle> children =
          ProcessHandle.of(program.pid()).stream().flatMap(ProcessHandle::descendants).toList();
      program.close();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
