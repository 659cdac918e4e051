package io.quorate.recipes.traps;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs one test method, given as {@code CLASS#METHOD}. The exit status tells the result. */
final class OneTest {
  /** The prefix of the output line with the result. */
  static final String SAYS = "One test: ";

  static final int PASSED = 0;
  static final int FAILED = 10;

  /** There is no such test, or the servers that it needs did not start. */
  static final int DID_NOT_RUN = 11;

  private OneTest() {}

  public static void main(String[] args) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectMethod(args[0]))
            .configurationParameter("junit.jupiter.execution.timeout.default", "90 s")
            .build();
    LauncherFactory.create().execute(request, listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.getFailures().forEach(failure -> failure.getException().printStackTrace());
    String first =
        summary.getFailures().stream()
            .findFirst()
            .map(it -> it.getTestIdentifier().getDisplayName() + ": " + it.getException())
            .orElse("passed");
    System.out.println(SAYS + first.replaceAll("\\s+", " "));
    if (summary.getTestsFailedCount() > 0) {
      System.exit(FAILED);
    }
    System.exit(summary.getTestsSucceededCount() > 0 ? PASSED : DID_NOT_RUN);
  }
}
