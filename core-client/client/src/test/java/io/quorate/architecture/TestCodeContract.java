package io.quorate.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The rules A14 and A15 for test code, in the module whose test extends this class. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class TestCodeContract {
  private static final Pattern ISSUE = Pattern.compile("#\\d+");

  final Module module = Module.of(getClass());

  @SuppressWarnings("this-escape") // Each testCode() returns a constant.
  private final JavaClasses tests = module.classes(testCode());

  /** Returns the folders with the classes to check. In a test rig, all code is test code. */
  protected List<String> testCode() {
    return List.of("classes", "test-classes");
  }

  @Test
  public void a14TestsWaitForEventsAndStayOn() {
    noClasses()
        .should()
        .accessTargetWhere(
            describe(
                "sleeps",
                (JavaAccess<?> access) ->
                    access.getName().equals("sleep")
                        && Set.of("java.lang.Thread", "java.util.concurrent.TimeUnit")
                            .contains(access.getTargetOwner().getName())))
        .as("A14: tests wait for what they wait for; they do not sleep")
        .allowEmptyShould(true)
        .check(tests);
    List<String> off = new ArrayList<>();
    for (JavaClass type : tests) {
      if (isOffWithoutIssue(type)) {
        off.add(type.getName());
      }
      type.getMethods().stream()
          .filter(TestCodeContract::isOffWithoutIssue)
          .map(JavaMethod::getFullName)
          .forEach(off::add);
    }
    assertThat(off).as("A14: @Disabled names an issue, as in @Disabled(\"#12: why\")").isEmpty();
  }

  @Test
  public void a15TestsDrawFromFixedSeeds() {
    noClasses()
        .should()
        .accessTargetWhere(
            describe(
                "draws from a seed that differs in each run",
                (JavaAccess<?> access) ->
                    access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget method
                        && isUnseeded(method)))
        .as(
            "A15: tests take a seed from @SeededTest or have a constant one, so that the same"
                + " commit gives the same result")
        .allowEmptyShould(true)
        .check(tests);
  }

  private static boolean isUnseeded(AccessTarget.CodeUnitAccessTarget method) {
    int parameters = method.getRawParameterTypes().size();
    return switch (method.getOwner().getName() + "." + method.getName()) {
      case "java.util.Random.<init>", "java.util.SplittableRandom.<init>" -> parameters == 0;
      case "java.util.Collections.shuffle" -> parameters == 1;
      case "java.lang.Math.random",
          "java.lang.StrictMath.random",
          "java.security.SecureRandom.<init>",
          "java.util.UUID.randomUUID",
          "java.util.concurrent.ThreadLocalRandom.current",
          "java.util.random.RandomGenerator.getDefault",
          "java.util.random.RandomGenerator.of" ->
          true;
      default -> false;
    };
  }

  private static boolean isOffWithoutIssue(HasAnnotations<?> element) {
    return element
        .tryGetAnnotationOfType(Disabled.class)
        .filter(disabled -> !ISSUE.matcher(disabled.value()).find())
        .isPresent();
  }
}
