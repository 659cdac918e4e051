package io.quorate.recipes;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** Checks the architecture rules for the packages of this module. */
class ArchitectureTest extends ArchitectureContract {
  @Test
  void decisionsOfARollout_arePure() {
    noClasses()
        .that()
        .haveNameMatching(
            ".*\\.(RolloutMachine|ReaderMachine|Members?|Evidence|Restarts|Comparison|Sentences|Texts|Stages|Verdict)(\\$.*)?")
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
}
