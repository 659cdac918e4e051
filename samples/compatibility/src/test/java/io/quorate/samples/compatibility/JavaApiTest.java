package io.quorate.samples.compatibility;

import static japicmp.model.JApiCompatibilityChangeType.CLASS_GENERIC_TEMPLATE_CHANGED;
import static japicmp.model.JApiCompatibilityChangeType.CLASS_LESS_ACCESSIBLE;
import static japicmp.model.JApiCompatibilityChangeType.CLASS_NOW_CHECKED_EXCEPTION;
import static japicmp.model.JApiCompatibilityChangeType.CLASS_NO_LONGER_PUBLIC;
import static japicmp.model.JApiCompatibilityChangeType.CLASS_REMOVED;
import static japicmp.model.JApiCompatibilityChangeType.CLASS_TYPE_CHANGED;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_REMOVED;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_RETURN_TYPE_CHANGED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.docs.JavaBlock;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.JavadocLikePackageFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiParameter;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java names and the Spring properties that the older pages show are still compatible. */
@Tag("programs")
class JavaApiTest {
  private static final List<String> OLDER_MODULES =
      List.of(
          "core-client/client",
          "core-server/embedded",
          "core-server/server",
          "recipes/recipes",
          "recipes/spring-boot-autoconfigure");

  /** The other changes of a type come from its members, which the pages may not show. */
  private static final Set<JApiCompatibilityChangeType> CHANGES_OF_A_TYPE =
      Set.of(
          CLASS_REMOVED,
          CLASS_NO_LONGER_PUBLIC,
          CLASS_LESS_ACCESSIBLE,
          CLASS_TYPE_CHANGED,
          CLASS_NOW_CHECKED_EXCEPTION,
          CLASS_GENERIC_TEMPLATE_CHANGED);

  private final Checkout older = Checkout.older();
  private final List<String> classPath = List.of(JavaBlock.classPath().split(File.pathSeparator));

  @TempDir private Path directory;

  @Test
  void shownNames_areCompatible() throws IOException {
    Path testKit = Files.createDirectory(directory.resolve("test-kit"));
    List<String> olderJars =
        Stream.concat(OLDER_MODULES.stream().map(this::olderJar), Stream.of(testKit.toString()))
            .toList();
    List<String> olderPath =
        Stream.concat(olderJars.stream(), classPath.stream().filter(it -> !isOurs(it))).toList();
    Javac javac = new Javac(String.join(File.pathSeparator, olderPath), testKit);
    // The older build omits this module, because shading its jar takes long.
    assertThat(javac.compile(JavaExample.ofFolder(older, "core-server/test-kit/src/main/java")))
        .isEmpty();
    ShownNames shown = new ShownNames(older, javac);
    Map<String, String> declarations = shown.declarations();
    Set<String> names = declarations.keySet();
    Files.write(Path.of("target", "shown-names.txt"), names);
    assertThat(names)
        .contains(
            "io.quorate.Quorate#lock(java.lang.String)",
            "io.quorate.spring.ScheduledJob#catchUp()",
            "io.quorate.server.embedded.EmbeddedEnsemble#heal()")
        .doesNotContain("io.quorate.server.embedded.EmbeddedEnsemble#followers()");

    Map<String, List<JApiCompatibilityChangeType>> changes =
        compare(olderJars, olderPath, declarations.values());
    assertThat(changes.keySet()).containsAll(declarations.values());
    Map<String, String> broken = new TreeMap<>();
    shown
        .supertypes()
        .forEach(
            (type, parents) ->
                parents.stream()
                    .filter(parent -> !isSubtype(type, parent))
                    .forEach(parent -> broken.put(type, "It is no longer a " + parent)));
    declarations.forEach(
        (name, declaration) -> {
          List<JApiCompatibilityChangeType> found = new ArrayList<>(changes.get(declaration));
          if (!name.equals(declaration) && name.endsWith(")")) {
            ignoreChangesOfTheBase(name, found);
          }
          if (!found.isEmpty()) {
            broken.put(name, found.toString());
          }
        });
    // One entry for a type covers its members.
    broken
        .keySet()
        .removeIf(name -> name.contains("#") && broken.containsKey(name.split("#", 2)[0]));
    Breaks.listed().assertExactly(Breaks.Kind.JAVA, broken);
  }

  @Test
  void shownProperties_exist() throws IOException {
    Set<String> known = new HashSet<>();
    String metadata = "META-INF/spring-configuration-metadata.json";
    for (URL file : Collections.list(getClass().getClassLoader().getResources(metadata))) {
      try (var json = file.openStream()) {
        new ObjectMapper()
            .readTree(json)
            .path("properties")
            .forEach(property -> known.add(property.path("name").asText()));
      }
    }
    List<String> shown =
        older
            .read("docs/spring.md")
            .lines()
            .filter(row -> row.startsWith("| `quorate."))
            .map(row -> row.split("`", 3)[1].replace(".*", ""))
            .toList();

    assertThat(shown).contains("quorate.connect", "quorate.leader.path");
    Breaks.listed()
        .assertExactly(
            Breaks.Kind.PROPERTY,
            shown.stream()
                .distinct()
                .filter(name -> !known.contains(name))
                .collect(Collectors.toMap(name -> name, name -> "The starter does not have it.")));
  }

  private String olderJar(String module) {
    String jar = "quorate-" + Path.of(module).getFileName() + "-0.1.0-SNAPSHOT.jar";
    return older.root().resolve(module).resolve("target").resolve(jar).toString();
  }

  /** Maven gives a module of this build as a folder or as a jar. */
  private static boolean isOurs(String entry) {
    Path path = Path.of(entry);
    return Files.isDirectory(path) || path.getFileName().toString().startsWith("quorate-");
  }

  /** Returns the incompatible changes for each name in the packages of these names. */
  private Map<String, List<JApiCompatibilityChangeType>> compare(
      List<String> olderJars, List<String> olderPath, Collection<String> names) throws IOException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setAccessModifier(AccessModifier.PACKAGE_PROTECTED); // for the base of a public class
    names.stream()
        .map(name -> name.replaceFirst("\\.[A-Z].*", ""))
        .distinct()
        .forEach(
            it -> options.getFilters().getIncludes().add(new JavadocLikePackageFilter(it, true)));
    options.setOldClassPath(olderPath);
    options.setNewClassPath(classPath);
    options.setNoAnnotations(true);
    options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
    List<String> ours =
        classPath.stream()
            .filter(it -> isOurs(it) && !it.endsWith("test-classes") && !it.endsWith("-tests.jar"))
            .toList();

    Map<String, List<JApiCompatibilityChangeType>> changes = new TreeMap<>();
    for (JApiClass type :
        new JarArchiveComparator(options).compare(archives(olderJars), archives(ours))) {
      String name = type.getFullyQualifiedName();
      changes.put(name, breaking(type).stream().filter(CHANGES_OF_A_TYPE::contains).toList());
      type.getFields().forEach(it -> changes.put(name + "#" + it.getName(), breaking(it)));
      type.getConstructors()
          .forEach(it -> changes.put(name + "#new" + parameters(it), breaking(it)));
      // A method and its bridges have the same name.
      type.getMethods()
          .forEach(
              it ->
                  changes.merge(
                      name + "#" + it.getName() + parameters(it),
                      breaking(it),
                      (one, other) -> one.isEmpty() ? other : one));
    }
    return changes;
  }

  private List<JApiCmpArchive> archives(List<String> entries) throws IOException {
    List<JApiCmpArchive> archives = new ArrayList<>();
    for (String entry : entries) {
      File jar = new File(entry);
      if (jar.isDirectory()) {
        jar = Files.createTempDirectory(directory, "").resolve("classes.jar").toFile();
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, "c0f", jar.toString(), "-C", entry, "."))
            .isZero();
      }
      if (jar.exists()) {
        archives.add(new JApiCmpArchive(jar, "0"));
      }
    }
    return archives;
  }

  private static List<JApiCompatibilityChangeType> breaking(JApiCompatibility element) {
    return element.getCompatibilityChanges().stream()
        .filter(change -> !change.isSourceCompatible() || !change.isBinaryCompatible())
        .map(JApiCompatibilityChange::getType)
        .toList();
  }

  private static String parameters(JApiBehavior behavior) {
    return behavior.getParameters().stream()
        .map(JApiParameter::getType)
        .collect(Collectors.joining(",", "(", ")"));
  }

  /** An inherited method may move to another class, as long as the shown type has it. */
  private void ignoreChangesOfTheBase(String name, List<JApiCompatibilityChangeType> changes) {
    Optional<Method> method = method(name);
    changes.remove(METHOD_REMOVED);
    if (method.isEmpty()) {
      changes.add(METHOD_REMOVED);
    } else if (method.get().getReturnType().isAssignableFrom(method.get().getDeclaringClass())) {
      changes.remove(METHOD_RETURN_TYPE_CHANGED); // an option, which returns its recipe
    }
  }

  private Optional<Method> method(String name) {
    String[] typeAndMethod = name.split("#", 2);
    try {
      return Stream.of(
              Class.forName(typeAndMethod[0], false, getClass().getClassLoader()).getMethods())
          .filter(
              method ->
                  Stream.of(method.getParameterTypes())
                      .map(Class::getTypeName)
                      .collect(Collectors.joining(",", method.getName() + "(", ")"))
                      .equals(typeAndMethod[1]))
          .findFirst();
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }

  private boolean isSubtype(String type, String parent) {
    ClassLoader loader = getClass().getClassLoader();
    try {
      return Class.forName(parent, false, loader)
          .isAssignableFrom(Class.forName(type, false, loader));
    } catch (ClassNotFoundException | NoClassDefFoundError e) {
      return true; // japicmp reports a removed type, and an optional library may be absent
    }
  }
}
