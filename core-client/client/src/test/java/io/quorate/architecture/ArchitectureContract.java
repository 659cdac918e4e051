package io.quorate.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The architecture rules A1 to A12, and the arrows of {@code docs/arrows.txt}, for the main classes
 * of the module whose test extends this class.
 *
 * <p>A rule passes if the module has no classes that it applies to.
 */
public abstract class ArchitectureContract extends TestCodeContract {
  /** Same inputs, same outputs: they know no clock, thread, file, socket, logger or metric. */
  private static final String[] PURE = {
    "io.quorate.data..",
    "io.quorate.protocol.message",
    "io.quorate.client.session",
    "io.quorate.server.base",
    "io.quorate.server.replication..",
    "io.quorate.server.access",
    "io.quorate.server.tree",
    "io.quorate.server.session",
    "io.quorate.server.statemachine",
    "io.quorate.server.watch",
    "io.quorate.server.divergence",
  };

  /** The packages that wire the other packages together. */
  private static final String[] COMPOSITION = {
    "io.quorate.server",
    "io.quorate.server.console",
    "io.quorate.server.dns",
    "io.quorate.server.http",
    "io.quorate.server.kubernetes",
    "io.quorate.server.embedded..",
    "io.quorate.server.cli..",
    "io.quorate.server.zookeeper.standby",
  };

  private static final String[] PORTS = {"io.quorate.server.storage", "io.quorate.server.peer"};

  private static final String[] SOCKETS = {
    "io.quorate.server.transport..",
    "io.quorate.server.admin..",
    "io.quorate.server.web",
    "io.quorate.server.dns",
    "io.quorate.server.http",
    "io.quorate.server.zookeeper",
    "io.quorate.server.zookeeper.fourletter",
    "io.quorate.client.connection..",
    "io.quorate.server.security",
    "io.quorate.tls",
  };

  private static final String[] FILES =
      concat(
          COMPOSITION,
          "io.quorate.server.storage.file..",
          "io.quorate.server.config..",
          "io.quorate.server.backup",
          "io.quorate.server.audit",
          "io.quorate.tls",
          "io.quorate.recipes.internal.disk",
          "io.quorate.server.zookeeper.config",
          "io.quorate.server.zookeeper.migration");

  private static final String[] THREADS =
      concat(
          SOCKETS,
          "io.quorate.server.threads",
          "io.quorate.server.node..",
          "io.quorate.server.backup",
          "io.quorate.server.audit",
          "io.quorate.server.storage.file..",
          "io.quorate.server.console",
          "io.quorate.server.kubernetes",
          "io.quorate.server.embedded..",
          "io.quorate.server.cli..",
          "io.quorate.client.dispatch..",
          "io.quorate.recipes.internal.disk",
          "io.quorate.recipes.jdbc.internal", // JDBC blocks, which the client's threads must not
          "io.quorate.spring", // listeners and reloads may block, so they get threads of their own
          "io.quorate.spring.config",
          "io.quorate.spring.discovery", // a health indicator can hang
          "io.quorate.samples..");

  private static final String OURS_OR_SHADED =
      "(io\\.quorate|io\\.netty|com\\.google\\.protobuf|org\\.yaml|org\\.bouncycastle)\\..*";

  private final DescribedPredicate<JavaClass> handwritten = module.handwritten();
  private final JavaClasses main = module.classes(List.of("classes"));

  @Override
  protected List<String> testCode() {
    return List.of("test-classes");
  }

  // --- arrows ----------------------------------------------------------------------------------

  @Test
  public void arrowsAreListed() throws IOException {
    Arrows arrows = Arrows.read(module.repositoryFile("docs/arrows.txt"));
    Set<String> violations = new TreeSet<>();
    for (JavaClass type : main) {
      String from = Arrows.owner(type.getPackageName());
      if (!arrows.lists(from)) {
        violations.add(Arrows.shortName(from) + " has no row; found " + type.getName());
      }
      type.getDirectDependenciesFromSelf().stream()
          .filter(arrow -> Arrows.isOurs(arrow.getTargetClass().getPackageName()))
          .filter(arrow -> !Arrows.owner(arrow.getTargetClass().getPackageName()).equals(from))
          .filter(arrow -> !arrows.allows(from, arrow.getTargetClass().getPackageName()))
          .map(
              arrow ->
                  "%s -> %s is not allowed: %s"
                      .formatted(
                          Arrows.shortName(from),
                          Arrows.shortName(arrow.getTargetClass().getPackageName()),
                          arrow.getDescription()))
          .forEach(violations::add);
    }
    assertThat(violations)
        .as("arrows between packages that docs/arrows.txt does not list")
        .isEmpty();
  }

  @Test
  public void listedArrowsAreFreeOfCycles() throws IOException {
    assertThat(Arrows.read(module.repositoryFile("docs/arrows.txt")).cycle()).isEmpty();
  }

  @Test
  public void a01PackagesAreFreeOfCycles() {
    SliceAssignment packages =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return SliceIdentifier.of(Arrows.owner(type.getPackageName()));
          }

          @Override
          public String getDescription() {
            return "packages";
          }
        };
    check(slices().assignedFrom(packages).should().beFreeOfCycles());
  }

  // --- the supported API -----------------------------------------------------------------------

  /** The only exceptions are these methods {@code spi}, through which friends reach internals. */
  @Test
  public void supportedSignaturesShowNoInternalType() {
    List<String> supported = Repository.of(module).supportedPackages();
    Set<String> violations = new TreeSet<>();
    for (JavaClass type : main) {
      if (!supported.contains(type.getPackageName()) || !isVisible(type)) {
        continue;
      }
      Set<JavaClass> shown = new HashSet<>();
      type.getSuperclass().ifPresent(parent -> shown.addAll(parent.getAllInvolvedRawTypes()));
      type.getInterfaces().forEach(parent -> shown.addAll(parent.getAllInvolvedRawTypes()));
      for (JavaMember member : type.getAllMembers()) {
        if (isVisible(member.getModifiers())
            && Arrows.isOurs(member.getOwner().getPackageName())
            && !member
                .getFullName()
                .matches(".*\\.(QuorateClient(Builder)?|Drainable|WorkQueue|Item)\\.spi\\(\\)")) {
          shown.addAll(member.getAllInvolvedRawTypes());
        }
      }
      shown.stream()
          .map(JavaClass::getBaseComponentType)
          .filter(it -> it.getName().matches(OURS_OR_SHADED))
          .filter(it -> !supported.contains(it.getPackageName()))
          .forEach(it -> violations.add(type.getName() + " shows " + it.getName()));
    }
    assertThat(violations).isEmpty();
  }

  private static boolean isVisible(JavaClass type) {
    return isVisible(type.getModifiers())
        && type.getEnclosingClass().map(ArchitectureContract::isVisible).orElse(true);
  }

  private static boolean isVisible(Set<JavaModifier> modifiers) {
    return !modifiers.contains(JavaModifier.SYNTHETIC)
        && (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED));
  }

  // --- pure packages ---------------------------------------------------------------------------

  @Test
  public void a02PurePackagesDependOnLittle() {
    check(
        classes()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .onlyDependOnClassesThat(
                resideInAnyPackage(PURE)
                    .or(
                        resideInAnyPackage(
                            "java.lang",
                            "java.lang.annotation",
                            "java.lang.invoke",
                            "java.lang.runtime",
                            "java.util.function",
                            "java.util.stream",
                            "java.nio",
                            "java.nio.charset",
                            "org.jspecify..",
                            "com.google.errorprone.annotations"))
                    .or(
                        resideInAPackage("java.util")
                            .and(
                                not(
                                    nameMatching(
                                        "java\\.util\\.(Random|SplittableRandom|UUID|Timer|TimerTask)"))))
                    .or(nameMatching("java\\.util\\.zip\\.(CRC32C|Checksum)"))
                    // A hash is deterministic.
                    .or(nameMatching("java\\.security\\.(MessageDigest|NoSuchAlgorithmException)"))
                    .as("belong to the short list for pure packages"))
            .as("A2: pure packages depend on values and collections only")
            .because("their behaviour must be a function of what they are handed"));
  }

  @Test
  public void a03PurePackagesReadNoClockAndStartNothing() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .accessTargetWhere(
                describe(
                    "is the clock, a random source or the console",
                    (JavaAccess<?> access) -> {
                      AccessTarget target = access.getTarget();
                      boolean system =
                          target.getOwner().isEquivalentTo(System.class)
                              && !Set.of("arraycopy", "identityHashCode")
                                  .contains(target.getName());
                      boolean random =
                          target.getName().equals("random")
                              && (target.getOwner().isEquivalentTo(Math.class)
                                  || target.getOwner().isEquivalentTo(StrictMath.class));
                      return system || random;
                    }))
            .orShould()
            .dependOnClassesThat(
                nameMatching(
                    "java\\.lang\\.(Thread(Local|Group)?|InheritableThreadLocal|Runtime"
                        + "|Process(Builder|Handle)?)(\\$.*)?"))
            .as("A3: pure packages read no clock, roll no dice and start nothing")
            .because("time and randomness are parameters there"));
  }

  // --- who may touch what ------------------------------------------------------------------------

  @Test
  public void a04NettyAndFilesStayAtTheEdge() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(concat(SOCKETS, "io.quorate.samples.."))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..")
            .as(
                "A4: Netty appears in transport, admin, HTTP, DNS, TLS and the client's connection"
                    + " only"));
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(concat(FILES, "io.quorate.samples.."))
            .should()
            .dependOnClassesThat(
                resideInAPackage("java.nio.file..")
                    .and(not(nameMatching("java\\.nio\\.file\\.Path"))) // only a name
                    .or(nameMatching("java\\.nio\\.channels\\.(Asynchronous)?FileChannel"))
                    .or(
                        nameMatching(
                            "java\\.io\\.(File|RandomAccessFile|File(In|Out)putStream|FileReader|FileWriter)")))
            .as(
                "A4: files are touched in storage.file, config, tls, audit, backup,"
                    + " zookeeper.migration, recipes.internal.disk and the composition root only"));
  }

  @Test
  public void a05ProtobufStopsAtTheNativeProtocol() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages("io.quorate.protocol..", "io.quorate.client.connection..")
            .should()
            .dependOnClassesThat(
                resideInAPackage("com.google.protobuf..")
                    .or(assignableTo("com.google.protobuf.MessageLiteOrBuilder"))
                    .or(assignableTo("com.google.protobuf.ProtocolMessageEnum")))
            .as("A5: protobuf types stop at the native client protocol"));
  }

  @Test
  public void a06OnlyTheRootNamesImplementations() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(COMPOSITION)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorate.server")
            .as("A6: nobody below depends on the composition root"));
    for (String implementation :
        List.of("io.quorate.server.storage.file", "io.quorate.server.transport.peer")) {
      check(
          noClasses()
              .that()
              .resideOutsideOfPackages(
                  concat(
                      COMPOSITION,
                      implementation + "..",
                      "io.quorate.server.backup", // these two write a data directory
                      "io.quorate.server.zookeeper.migration"))
              .should()
              .dependOnClassesThat()
              .resideInAPackage(implementation + "..")
              .as("A6: only the composition root names " + implementation));
    }
  }

  @Test
  public void a07PortPackagesHoldNoBehaviour() {
    check(
        classes()
            .that()
            .resideInAnyPackage(PORTS)
            .and()
            .areNotAnonymousClasses()
            .should(
                ArchCondition.from(
                    describe(
                        "have the form of an interface, record, enum or exception",
                        (JavaClass type) ->
                            type.isInterface()
                                || type.isRecord()
                                || type.isEnum()
                                || type.isAssignableTo(Throwable.class))))
            .as("A7: port packages hold interfaces, records, enums and exceptions only"));
  }

  @Test
  public void a08FewPackagesOwnThreads() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(THREADS)
            .should()
            .accessTargetWhere(
                describe(
                    "starts a thread, or borrows the common pool",
                    (JavaAccess<?> access) -> startsThread(access.getTarget())))
            .as("A8: threads are owned by node and the implementations only")
            .because("elsewhere an executor is handed in"));
  }

  @Test
  public void a08ServersCreateThreadsAndTimersInOnePackage() {
    check(
        noClasses()
            .that()
            .resideInAPackage("io.quorate.server..")
            .and()
            .resideOutsideOfPackages(
                "io.quorate.server.threads",
                "io.quorate.server.embedded..",
                "io.quorate.server.cli..",
                "io.quorate.server.zookeeper.standby") // runs before the server, on the main thread
            .and()
            .doNotHaveSimpleName("EventLoops") // Netty logs the failures of their tasks
            .should()
            .accessTargetWhere(
                describe(
                    "creates a thread, or hides the failure of a task in a future",
                    (JavaAccess<?> access) ->
                        startsThread(access.getTarget()) || runsUnwatched(access.getTarget())))
            .as("A8: a server uses Worker and Threads for background work and timers")
            .because("they log each failure, and a periodic task continues after one"));
  }

  private static boolean runsUnwatched(AccessTarget target) {
    JavaClass owner = target.getOwner();
    String name = target.getName();
    if (owner.isAssignableTo(ExecutorService.class) || owner.isAssignableTo(Timer.class)) {
      return name.equals("<init>") || name.startsWith("schedule");
    }
    return owner.isAssignableTo(CompletionStage.class)
        && (name.endsWith("Async") || name.equals("delayedExecutor"));
  }

  private static boolean startsThread(AccessTarget target) {
    JavaClass owner = target.getOwner();
    String name = target.getName();
    if (owner.isAssignableTo(Thread.class)) {
      return name.equals("<init>") || name.equals("startVirtualThread");
    }
    if (owner.getName().equals("java.util.concurrent.Executors")) {
      return !name.equals("callable");
    }
    if (owner.getName().equals("java.util.concurrent.ForkJoinPool")) {
      return name.equals("<init>") || name.equals("commonPool");
    }
    if (owner.getName().matches("java\\.util\\.concurrent\\.(Scheduled)?ThreadPoolExecutor")) {
      return name.equals("<init>");
    }
    return owner.getName().matches("java\\.util\\.concurrent\\.Complet(ableFuture|ionStage)")
        && name.endsWith("Async")
        && target instanceof AccessTarget.CodeUnitAccessTarget method
        && method.getRawParameterTypes().stream()
            .noneMatch(type -> type.getName().equals("java.util.concurrent.Executor"));
  }

  @Test
  public void a09NothingIsStaticAndMutable() {
    check(
        fields()
            .that()
            .areStatic()
            .and()
            .areDeclaredInClassesThat(handwritten)
            .should()
            .beFinal()
            .as("A9: no static mutable state"));
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.quorate.server.config", "io.quorate.server.zookeeper.config")
            .and()
            .haveSimpleNameNotEndingWith("Main")
            .and()
            .doNotHaveSimpleName("SetupTexts") // shows them to operators
            .should()
            .accessTargetWhere(
                describe(
                    "reads a system property or the environment",
                    (JavaAccess<?> access) -> readsEnvironment(access.getTarget())))
            .as("A9: properties and environment are read in config and the main classes only"));
    check(
        noClasses()
            .that()
            .haveSimpleNameNotEndingWith("Main")
            .and()
            .doNotHaveSimpleName("TerminatingFaultHandler")
            .should()
            .accessTargetWhere(
                describe(
                    "ends the process",
                    (JavaAccess<?> access) ->
                        (access.getTargetOwner().isEquivalentTo(System.class)
                                && access.getName().equals("exit"))
                            || (access.getTargetOwner().isEquivalentTo(Runtime.class)
                                && Set.of("exit", "halt").contains(access.getName()))))
            .as("A9: only main classes and TerminatingFaultHandler end the process"));
  }

  private static boolean readsEnvironment(AccessTarget target) {
    JavaClass owner = target.getOwner();
    return (owner.isEquivalentTo(System.class)
            && Set.of("getProperty", "getProperties", "getenv").contains(target.getName()))
        || (owner.isEquivalentTo(Integer.class) && target.getName().equals("getInteger"))
        || (owner.isEquivalentTo(Long.class) && target.getName().equals("getLong"))
        || (owner.isEquivalentTo(Boolean.class) && target.getName().equals("getBoolean"));
  }

  @Test
  public void a10RecipesAndSamplesStandOnThePublicClient() {
    check(
        noClasses()
            .that()
            .resideInAPackage("io.quorate.recipes..")
            .should()
            .dependOnClassesThat(
                resideInAPackage("io.quorate..")
                    .and(
                        not(
                            resideInAnyPackage(
                                "io.quorate.client",
                                "io.quorate.client.internal",
                                "io.quorate.text",
                                "io.quorate.data..",
                                "io.quorate.recipes.."))))
            .as("A10: recipes use the public client and the data types only"));
    check(
        noClasses()
            .that()
            .resideInAPackage("io.quorate.samples..")
            .should()
            .dependOnClassesThat(
                resideInAPackage("io.quorate..")
                    .and(
                        not(
                            resideInAnyPackage(
                                "io.quorate",
                                "io.quorate.client",
                                "io.quorate.client.internal",
                                "io.quorate.data..",
                                "io.quorate.recipes..",
                                "io.quorate.samples..",
                                "io.quorate.server.cli.launcher",
                                "io.quorate.server.config",
                                "io.quorate.server.embedded"))))
            .as("A10: samples use what a user may use, and the launcher with its addresses"));
  }

  // --- habits ------------------------------------------------------------------------------------

  @Test
  public void a11PackagesSayWhatTheyAreAndClassesHaveNames() throws IOException {
    Set<Path> packages = new TreeSet<>();
    for (Path file : module.mainSources(".java")) {
      packages.add(file.getParent());
    }
    List<String> unmarked = new ArrayList<>();
    for (Path directory : packages) {
      Path info = directory.resolve("package-info.java");
      if (!Files.exists(info) || Files.readString(info).lines().noneMatch("@NullMarked"::equals)) {
        unmarked.add(module.directory().relativize(info).toString());
      }
    }
    assertThat(unmarked).as("A11: package-info.java missing, or without @NullMarked").isEmpty();
    check(
        noClasses()
            .that(handwritten)
            .should()
            .haveNameMatching(".*[.$](\\w*(Utils?|Helpers?|Manager)|Misc\\w*)")
            .as("A11: a class is named for what it is, not Util, Helper, Manager or Misc"));
  }

  @Test
  public void a12NoPublicMutableFields() {
    check(
        fields()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(handwritten)
            .should()
            .beFinal()
            .as("A12: no public mutable fields"));
  }

  @Test
  public void a12PurePackagesKnowNoLocks() throws IOException {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should(
                ArchCondition.from(
                    describe(
                        "have synchronized methods",
                        (JavaClass type) ->
                            type.getMethods().stream()
                                .anyMatch(
                                    method ->
                                        method
                                            .getModifiers()
                                            .contains(JavaModifier.SYNCHRONIZED)))))
            .as("A12: no synchronized methods in pure packages"));
    List<String> found = new ArrayList<>();
    for (Path file : module.mainSources(".java")) {
      if (isPure(file) && SourceText.withoutComments(file).matches("(?s).*\\bsynchronized\\b.*")) {
        found.add(module.directory().relativize(file).toString());
      }
    }
    assertThat(found).as("A12: synchronized in a pure package").isEmpty();
  }

  private boolean isPure(Path file) {
    String name =
        module
            .mainSources()
            .relativize(file.getParent())
            .toString()
            .replace(File.separatorChar, '.');
    return Stream.of(PURE)
        .anyMatch(
            pure ->
                pure.endsWith("..")
                    ? (name + ".").startsWith(pure.substring(0, pure.length() - 1))
                    : name.equals(pure));
  }

  private void check(ArchRule rule) {
    rule.allowEmptyShould(true).check(main);
  }

  private static String[] concat(String[] first, String... more) {
    return Stream.concat(Arrays.stream(first), Arrays.stream(more)).toArray(String[]::new);
  }
}
