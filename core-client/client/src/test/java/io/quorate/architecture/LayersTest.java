package io.quorate.architecture;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Repository.Source;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The modules form the three layers of {@code docs/architecture.md}. */
class LayersTest {
  private static final List<String> CORE =
      List.of("client", "server", "zookeeper", "kubernetes", "embedded");
  private static final List<String> ASSEMBLY = List.of("cli", "console", "distribution");
  private static final Pattern DEPENDENCY =
      Pattern.compile("<artifactId>quorate-([a-z-]+)</artifactId>");

  private final Repository repository = Repository.of(Module.of(getClass()));

  @Test
  void core_dependsOnNoRecipe_notEvenInItsTests() {
    assertThat(repository.files("core-[a-z]+/(" + String.join("|", CORE) + ")/pom.xml"))
        .hasSameSizeAs(CORE)
        .allSatisfy(pom -> assertThat(dependencies(pom)).as(pom).isSubsetOf(CORE));
    assertThat(dependencies("core-client/client/pom.xml")).isEmpty();
    assertThat(dependencies("core-server/server/pom.xml")).containsOnly("client");
  }

  @Test
  void recipes_doNotDependOnTheAssembly() {
    assertThat(repository.files("recipes/[a-z-]+/pom.xml"))
        .contains("recipes/http/pom.xml", "recipes/dns/pom.xml")
        .allSatisfy(pom -> assertThat(dependencies(pom)).as(pom).noneMatch(ASSEMBLY::contains));
  }

  @Test
  void classesOfTheProduct_haveDifferentNames() {
    Map<String, List<String>> files =
        repository.sources().stream()
            .filter(source -> source.isProduct() && !source.name().equals("package-info"))
            .collect(groupingBy(Source::name, mapping(Source::file, toList())));

    assertThat(files).containsKeys("QuorateClient", "QuorateServer", "Quorate");
    assertThat(files.values()).filteredOn(same -> same.size() > 1).isEmpty();
  }

  private List<String> dependencies(String pom) {
    return repository.find(pom, "(?s)<dependency>(.*?)</dependency>").stream()
        .flatMap(dependency -> DEPENDENCY.matcher(dependency).results())
        .map(match -> match.group(1))
        .toList();
  }
}
