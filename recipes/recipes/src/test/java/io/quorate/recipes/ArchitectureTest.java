package io.quorate.recipes;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.quorate.Quorate;
import io.quorate.architecture.ArchitectureContract;
import io.quorate.recipes.lock.Acquirable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the architecture rules for the packages of this module. */
class ArchitectureTest extends ArchitectureContract {
  private static final JavaClasses RECIPES =
      new ClassFileImporter().importPath("target/classes/io/quorate");

  @Test
  void decisionsOfARollout_arePure() {
    noClasses()
        .that()
        .haveNameMatching(
            ".*\\.(RolloutMachine|ReaderMachine|Asking|StageSequence|RestartTrials|Conclusion|Judgement|QuestionRounds|ReaderProcess(es)?|Evidence|Restarts|FailureShares|StopReason|Sentences|Texts|Stages|Verdict)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "(io\\.quorate\\.(client|recipes\\.internal)|org\\.slf4j|java\\.(n?io|net|util\\.concurrent))\\..*"
                + "|.*\\.(System|Thread|Clock|Instant|Random|RolloutDriver|Proposal)")
        .check(new ClassFileImporter().importPath("target/classes/io/quorate/recipes/config"));
  }

  /** The Jackson modules of an application can change the codecs of {@link Json}. */
  @Test
  void storedRecords_doNotUseTheCodecsOfApplications() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(Json|Codec|RecordBinding)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Json.class)
        .check(new ClassFileImporter().importPath("target/classes/io/quorate/recipes"));
  }

  @Test
  void writerAndReader_shareOnlyTheProtocol() {
    JavaClasses classes =
        new ClassFileImporter().importPath("target/classes/io/quorate/recipes/config/internal");
    slices().matching("..config.internal.(*)").should().beFreeOfCycles().check(classes);
    slices()
        .matching("..config.internal.(reader|writer)")
        .should()
        .notDependOnEachOther()
        .check(classes);
  }

  /** Returns the types that {@link Quorate} hands out, and the classes that implement them. */
  private static List<JavaClass> handles(JavaClasses all) {
    return all.get(Quorate.class).getMethods().stream()
        .map(JavaMethod::getRawReturnType)
        .filter(type -> type.getPackageName().startsWith("io.quorate.recipes."))
        .flatMap(type -> Stream.concat(Stream.of(type), type.getAllSubclasses().stream()))
        .distinct()
        .toList();
  }

  /** {@link Acquirable} is the API that all locks share, and knows no state of a lock. */
  @Test
  void recipes_holdTheirMechanisms_insteadOfInheritingThem() {
    List<JavaClass> handles = handles(RECIPES);

    assertThat(handles).hasSizeGreaterThan(20);
    assertThat(handles)
        .flatExtracting(JavaClass::getAllRawSuperclasses)
        .extracting(JavaClass::getName)
        .isSubsetOf(Object.class.getName(), Acquirable.class.getName());
  }

  @Test
  void noMachine_reachesTheHandleOfARecipe() {
    List<JavaClass> handles = handles(RECIPES);
    List<JavaClass> machines =
        RECIPES.stream().filter(it -> it.getSimpleName().endsWith("Machine")).toList();

    assertThat(machines).hasSizeGreaterThanOrEqualTo(6);
    for (JavaClass machine : machines) {
      assertThat(reachedFrom(machine, new HashSet<>()))
          .as(machine.getName())
          .doesNotContainAnyElementsOf(handles);
    }
  }

  @Test
  void filesOfConfigurationAndDiscovery_formNoCircle() {
    SliceAssignment files =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getName().matches("io\\.quorate\\.recipes\\.(config|discovery)\\..*")
                ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "files";
          }
        };

    slices().assignedFrom(files).should().beFreeOfCycles().check(RECIPES);
  }

  private static Set<JavaClass> reachedFrom(JavaClass type, Set<JavaClass> reached) {
    for (Dependency each : type.getDirectDependenciesFromSelf()) {
      JavaClass next = each.getTargetClass();
      if (next.getPackageName().startsWith("io.quorate.recipes") && reached.add(next)) {
        reachedFrom(next, reached);
      }
    }
    return reached;
  }

  @Test
  void machinesOfElectionsJobsAndPartitioners_haveNoClient() {
    noClasses()
        .that()
        .haveNameMatching(".*\\.(Election|Job|Partition)Machine(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            ".*\\.(QuorateClient|ClientSpi|System|Thread)|java\\.util\\.concurrent\\..*")
        .check(RECIPES);
  }
}
