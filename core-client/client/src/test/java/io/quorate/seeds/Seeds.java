package io.quorate.seeds;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** The seeds of a {@link SeededTest}. */
final class Seeds implements ArgumentsProvider, TestExecutionExceptionHandler {
  private static final int TIMES_IN_LONG_RUN = 10;

  @Override
  public Stream<Arguments> provideArguments(
      ParameterDeclarations parameters, ExtensionContext context) {
    int count = context.getRequiredTestMethod().getAnnotation(SeededTest.class).value();
    return seeds(count).mapToObj(Arguments::of);
  }

  /** Maven's reports omit the display name, which has the seed. */
  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    failure.addSuppressed(new AssertionError("The test ran with " + context.getDisplayName()));
    throw failure;
  }

  private static LongStream seeds(int count) {
    Long wanted = Long.getLong("quorate.seed");
    if (wanted != null) {
      return LongStream.of(wanted);
    }
    return Boolean.getBoolean("quorate.long")
        ? new SplittableRandom(System.nanoTime()).longs((long) TIMES_IN_LONG_RUN * count)
        : new SplittableRandom(1).longs(count);
  }
}
