package io.quorate.recipes.soak;

import static io.quorate.samples.clients.ClientLibraries.BARE;

import io.quorate.samples.clients.ClientLibraries;
import io.quorate.samples.clients.Program;
import io.quorate.server.process.Installation;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A process that does the four jobs: {@link JavaService}, or a script in {@code src/main/soak}. It
 * answers the commands {@code progress} and {@code heap}, and ends in order after {@code stop}.
 */
record Service(String name, Program program, Path log) {
  enum Language {
    JAVA,
    PYTHON,
    NODE
  }

  /**
   * The numbers of grants and terms so far, the present value, and the number of known instances.
   */
  record Progress(long grants, long terms, long value, long instances) {}

  static Service start(Language language, String name, Installation installation, Path directory)
      throws IOException {
    Path scripts = ClientLibraries.checkout().resolve("core-server/system-tests/src/main/soak");
    List<String> command = new ArrayList<>();
    switch (language) {
      case JAVA -> {
        command.add(ServerProcesses.javaTool("java"));
        command.addAll(SoakMain.JVM);
        command.addAll(
            List.of("-cp", System.getProperty("java.class.path"), JavaService.class.getName()));
      }
      case PYTHON ->
          command.addAll(
              List.of(BARE.program("python3"), scripts.resolve("service.py").toString()));
      case NODE -> {
        Path script = BARE.copy(scripts.resolve("service.mjs"), directory);
        command.addAll(List.of(BARE.program("node"), "--expose-gc", script.toString()));
      }
    }
    command.add(installation.servers.connectString());
    command.add(installation.files.resolve("billing").toString());
    command.add(name);
    return new Service(name, new Program(command), directory.resolve(name + ".log"));
  }

  Progress progress() throws IOException, InterruptedException {
    long[] numbers = ask("progress");
    return new Progress(numbers[0], numbers[1], numbers[2], numbers[3]);
  }

  long liveHeapBytes() throws IOException, InterruptedException {
    return ask("heap")[0];
  }

  private long[] ask(String command) throws IOException, InterruptedException {
    try {
      program.tell(command);
    } catch (IOException e) {
      throw new IOException(
          "%s has printed %s, and ended with %d."
              .formatted(name, program.awaitEnd(), program.exitCode()),
          e);
    }
    List<String> lines = program.awaitLine("ANSWER ");
    append(lines.subList(0, lines.size() - 1));
    String answer = lines.get(lines.size() - 1);
    return Stream.of(answer.split(" ")).skip(1).mapToLong(Long::parseLong).toArray();
  }

  void stop() throws IOException, InterruptedException {
    try (program) {
      program.tell("stop");
      append(program.awaitEnd());
      if (program.exitCode() != 0) {
        throw new AssertionError(
            "%s has ended with %d. See %s.".formatted(name, program.exitCode(), log));
      }
    }
  }

  private void append(List<String> lines) throws IOException {
    Files.write(log, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
