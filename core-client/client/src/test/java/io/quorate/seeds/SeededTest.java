package io.quorate.seeds;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * Runs a test method with many seeds, one after the other. The method takes the seed as a {@code
 * long} and draws all random values from it.
 *
 * <p>The build uses the same seeds every time. The long run ({@code -Plong}) uses ten times as
 * many, which differ in each run. The stack trace of a failed test contains its seed. To repeat it,
 * set the system property {@code quorate.seed}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "seed {0}")
@ArgumentsSource(Seeds.class)
@ExtendWith(Seeds.class)
public @interface SeededTest {
  /** The number of seeds in the build. */
  int value();
}
