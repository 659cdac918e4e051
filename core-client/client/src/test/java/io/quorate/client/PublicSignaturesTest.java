package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The public signatures of the client contain no internal types, and no types of libraries except
 * for Micrometer's registry. Only {@link ClientSpi#builder} takes internal types.
 */
final class PublicSignaturesTest {
  private static final Set<String> PACKAGES = Set.of("io.quorate.client", "io.quorate.data");
  private static final String SPI_BUILDER = ClientSpi.class.getName() + ".builder(";
  private static final Set<String> REGISTRIES =
      Set.of(
          "io.micrometer.core.instrument.MeterRegistry",
          "io.micrometer.observation.ObservationRegistry");

  @Test
  void publicSignatures_nameTheJdkTheClientAndTheRegistryOnly() {
    JavaClasses classes =
        new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("io.quorate.client");
    List<String> strangers = new ArrayList<>();
    int members = 0;
    for (JavaClass type : classes) {
      if (!type.getPackageName().equals("io.quorate.client") || !isVisible(type)) {
        continue;
      }
      for (JavaMember member : type.getMembers()) {
        if (!isVisible(member.getModifiers()) || member.getFullName().startsWith(SPI_BUILDER)) {
          continue;
        }
        members++;
        for (JavaClass named : member.getAllInvolvedRawTypes()) {
          if (!isAllowed(named.getBaseComponentType())) {
            strangers.add(member.getFullName() + " names " + named.getName());
          }
        }
      }
    }
    assertThat(members).as("visible members").isGreaterThan(200);
    assertThat(strangers).isEmpty();
  }

  private static boolean isVisible(JavaClass type) {
    return isVisible(type.getModifiers())
        && type.getEnclosingClass().map(PublicSignaturesTest::isVisible).orElse(true);
  }

  private static boolean isVisible(Set<JavaModifier> modifiers) {
    return !modifiers.contains(JavaModifier.SYNTHETIC)
        && (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED));
  }

  private static boolean isAllowed(JavaClass type) {
    return type.isPrimitive()
        || type.getPackageName().matches("javax?\\..*")
        || PACKAGES.contains(type.getPackageName())
        || REGISTRIES.contains(type.getName());
  }
}
