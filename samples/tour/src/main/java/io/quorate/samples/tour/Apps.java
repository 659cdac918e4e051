package io.quorate.samples.tour;

import io.quorate.samples.tour.app.AppMain;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The application: three processes, A, B and C. */
final class Apps {
  private static final List<String> NAMES = List.of("A", "B", "C");

  private final Path directory;
  private final Transcript transcript;
  private final String[] arguments;
  private final List<ChildProcess> processes = new ArrayList<>();

  /**
   * Starts all of them.
   *
   * @param arguments of {@link AppMain} after the name
   */
  Apps(Path directory, Transcript transcript, String... arguments) {
    this.directory = directory;
    this.transcript = transcript;
    this.arguments = arguments;
    NAMES.forEach(name -> processes.add(start(name)));
  }

  private ChildProcess start(String name) {
    List<String> all = new ArrayList<>(List.of(name));
    all.addAll(Arrays.asList(arguments));
    return new ChildProcess(
        name,
        directory.resolve(name + ".log"),
        line -> transcript.add(name, line),
        AppMain.class.getName(),
        all.toArray(String[]::new));
  }

  synchronized List<ChildProcess> all() {
    return List.copyOf(processes);
  }

  /** The present process of that name. */
  synchronized ChildProcess get(String name) {
    return processes.get(NAMES.indexOf(name));
  }

  void tellAll(String order) {
    all().forEach(process -> process.tell(order));
  }

  /** SIGKILL. Another of the same name is started at once; it has no part before the next act. */
  synchronized void killAndStartAgain(String name) throws InterruptedException {
    get(name).kill();
    processes.set(NAMES.indexOf(name), start(name));
  }
}
