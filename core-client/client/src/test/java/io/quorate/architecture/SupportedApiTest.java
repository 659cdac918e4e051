package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Repository.Source;
import io.quorate.docs.JavaBlock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The property {@code quorate.api} lists the supported packages. All other packages of the
 * libraries are internal. {@link ArchitectureContract} checks the signatures.
 */
class SupportedApiTest {
  private static final Pattern PACKAGE = Pattern.compile("(io\\.quorate(?:\\.[a-z]+)*)\\.[A-Z*]");

  private final Repository repository = Repository.of(Module.of(getClass()));
  private final List<String> supported = repository.supportedPackages();
  private final List<Source> sources = repository.sources();

  /** The sources of the modules that declare {@code quorate.hasApi}. */
  private final List<Source> libraries = sourcesOfLibraries();

  @Test
  void eachSupportedPackage_isInAModuleWithAnApi() {
    assertThat(libraries).extracting(Source::packageName).containsAll(supported);
    assertThat(supported).noneMatch(name -> name.contains("internal"));
  }

  @Test
  void javadoc_showsExactlyTheSupportedPackages() {
    String excluded = repository.find("pom.xml", "<excludePackageNames>(.*)<").get(0);
    String regex = excluded.replace(".", "\\.").replace("*", ".*").replace(':', '|');

    assertThat(libraries.stream().map(Source::packageName).distinct())
        .filteredOn(name -> !name.matches(regex))
        .containsExactlyInAnyOrderElementsOf(supported);
  }

  @Test
  void moduleDescriptor_exportsExactlyTheSupportedPackages() {
    assertThat(repository.find("recipes/all/src/main/module/module-info.java", "exports (.*);"))
        .containsExactlyInAnyOrderElementsOf(
            sources.stream()
                .filter(it -> it.module().matches("core-client/client|recipes/recipes"))
                .map(Source::packageName)
                .filter(supported::contains)
                .distinct()
                .toList());
  }

  @Test
  void internalPackages_areUsedByExactlyTheirFriends() {
    Map<String, String> owners = new HashMap<>();
    libraries.forEach(source -> owners.put(source.packageName(), source.module()));
    owners.keySet().removeAll(supported);
    Map<String, Set<String>> users = new TreeMap<>();
    for (Source source : sources) {
      for (String used : packagesIn(repository.read(source.file()))) {
        if (!owners.getOrDefault(used, source.module()).equals(source.module())) {
          String folder = source.module().replaceFirst("[^/]+/", "");
          users.computeIfAbsent(Arrows.shortName(used), none -> new TreeSet<>()).add(folder);
        }
      }
    }

    assertThat(repository.find("docs/friends.txt", "(?m)^([a-z].*)"))
        .map(row -> row.replaceAll(" +", " "))
        .as("the rows of docs/friends.txt")
        .containsExactlyInAnyOrderElementsOf(
            users.entrySet().stream()
                .map(row -> row.getKey() + " : " + String.join(" ", row.getValue()))
                .toList());
  }

  @Test
  void examplesOfThePages_useOnlySupportedTypes() {
    Set<String> internalTypes = new TreeSet<>();
    for (Source source : libraries) {
      if (!supported.contains(source.packageName())
          && repository.read(source.file()).contains("\npublic ")) {
        internalTypes.add(source.name());
      }
    }
    assertThat(internalTypes).contains("WriteOp", "Roster");

    for (String page : repository.files("README.md|(docs|samples)/.*\\.md")) {
      for (JavaBlock block : JavaBlock.of(repository.read(page))) {
        String code = SourceText.withoutComments(block.code());
        assertThat(packagesIn(code)).as(page).isSubsetOf(supported);
        assertThat(code.split("\\W+")).as(page).noneMatch(internalTypes::contains);
      }
    }
  }

  private static List<String> packagesIn(String code) {
    // A call of spi() needs no import.
    String expanded = code.replace(".spi()", " io.quorate.client.internal.ClientSpi");
    return PACKAGE.matcher(expanded).results().map(match -> match.group(1)).toList();
  }

  private List<Source> sourcesOfLibraries() {
    List<String> poms =
        repository.files(".*/pom.xml").stream()
            .filter(pom -> repository.read(pom).contains("<quorate.hasApi>true"))
            .toList();
    return sources.stream().filter(it -> poms.contains(it.module() + "/pom.xml")).toList();
  }
}
