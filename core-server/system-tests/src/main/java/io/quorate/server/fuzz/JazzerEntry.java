package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Has the method that Jazzer calls, in a JVM that runs one target. */
public final class JazzerEntry {
  /** The system property with the name of the target. */
  static final String PROPERTY = "quorate.fuzz.target";

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private JazzerEntry() {}

  /** Creates the target when Jazzer runs its first case. */
  private static final class Selected {
    static final FuzzTarget TARGET =
        FuzzTargets.all(new LiveServer()).get(System.getProperty(PROPERTY)).get();
  }

  public static void fuzzerTestOneInput(byte[] bytes) throws Exception {
    run(Selected.TARGET, bytes);
  }

  /** Runs one case, and also fails if it allocates too much. Returns whether it was accepted. */
  static boolean run(FuzzTarget target, byte[] bytes) throws Exception {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean isAccepted = target.run(new FuzzInput(bytes));
    long between = THREADS.getCurrentThreadAllocatedBytes();
    if (between - before > target.allocatedBytesMax()) {
      target.run(new FuzzInput(bytes)); // again, without the cost of loading classes
      assertThat(THREADS.getCurrentThreadAllocatedBytes() - between)
          .as("allocated bytes")
          .isLessThanOrEqualTo(target.allocatedBytesMax());
    }
    return isAccepted;
  }
}
