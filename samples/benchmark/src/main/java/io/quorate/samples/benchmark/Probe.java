package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records when the threads of a server or a client pass the places that {@link MethodProbes} has
 * marked. The {@link Timeline} fetches the records after a round, so a round does no I/O for them.
 */
public final class Probe {
  /** A resource with the port of the timeline. */
  static final String PORT = "probe.port";

  private record Hit(long nanos, Thread thread, String step, Class<?> subject) {}

  private static final Queue<Hit> HITS = new ConcurrentLinkedQueue<>();

  static {
    Thread reporter = new Thread(Probe::report, "probe");
    reporter.setDaemon(true);
    reporter.start();
  }

  private Probe() {}

  /**
   * Records that this thread does a step now.
   *
   * @param subject the message of the step, or null
   */
  public static void hit(Object subject, String step) {
    Class<?> type = subject == null ? null : subject.getClass();
    HITS.add(new Hit(System.nanoTime(), Thread.currentThread(), step, type));
  }

  /** Answers each byte with the process id, a line for each new hit, and an empty line. */
  private static void report() {
    try (InputStream port = ClassLoader.getSystemResourceAsStream(PORT);
        Socket timeline =
            new Socket(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(new String(port.readAllBytes(), UTF_8)))) {
      Writer out = new BufferedWriter(new OutputStreamWriter(timeline.getOutputStream(), UTF_8));
      while (timeline.getInputStream().read() >= 0) {
        out.write(ProcessHandle.current().pid() + "\n");
        for (Hit hit = HITS.poll(); hit != null; hit = HITS.poll()) {
          String subject = hit.subject() == null ? "" : hit.subject().getSimpleName();
          out.write(
              String.join(
                  "\t", Long.toString(hit.nanos()), hit.thread().getName(), hit.step(), subject));
          out.write('\n');
        }
        out.write('\n');
        out.flush();
      }
    } catch (IOException e) {
      System.err.println("The connection to the timeline failed: " + e);
    }
  }
}
