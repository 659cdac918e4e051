package io.quorate.recipes.traps;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.client.connection.ElapsedClock;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.server.embedded.FakeClock;
import java.net.URL;
import java.time.Clock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a change of the wall clock cannot extend a grant (C9), because only {@link ElapsedClock}
 * reads it for a deadline. Method: inspects the compiled classes of the recipes and the client.
 */
@Tag("slow")
class WallClockTest {
  private final JavaClasses classes =
      asTheJvmFindsThem(
          new ClassFileImporter()
              // The predefined option does not know where quick builds have their test classes.
              .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
              .withImportOption(location -> !location.contains("/test-classes/"))
              .importPackages("io.quorate.recipes", "io.quorate.client"));

  /** If a class exists twice, as with a mutant, the importer would take the last one. */
  private static JavaClasses asTheJvmFindsThem(JavaClasses found) {
    List<URL> files = new ArrayList<>();
    for (JavaClass each : found) {
      String file = "/" + each.getName().replace('.', '/') + ".class";
      files.add(Objects.requireNonNull(WallClockTest.class.getResource(file), file));
    }
    return new ClassFileImporter().importUrls(files);
  }

  @Test
  void nobodyReadsIt() {
    noClasses()
        .that()
        // FakeClock shows the time only to tests, and LockHolder records a leader's time.
        // The last two need the age of a file from an earlier process, which no grant depends on.
        .doNotBelongToAnyOf(
            ElapsedClock.class,
            FakeClock.class,
            LockHolder.class,
            CopyFile.class,
            CopyDirectory.class)
        .should()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethodWhere(target(name("now")).and(target(owner(resideInAPackage("java.time..")))))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(Clock.class, InstantSource.class, Date.class)
        .because("deadlines are of the monotonic clock")
        .check(classes);
  }

  @Test
  void recipesReadNoClockButThatOfTheirClient() {
    noClasses()
        .that()
        .resideInAPackage("io.quorate.recipes..")
        .should()
        .callMethod(System.class, "nanoTime")
        .because("a test can stop the client's clock")
        .check(classes);
  }
}
