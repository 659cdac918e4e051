package io.quorate.samples.compatibility;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import org.jspecify.annotations.Nullable;

/**
 * Finds the types and members that the user pages of a checkout show.
 *
 * <p>The compiler resolves the names in the examples and in the shop, so these count with exactly
 * one overload. A name in the prose counts with all its overloads. It belongs to the types of its
 * page that have such a member. Failing that, it belongs to the types of the other pages.
 */
final class ShownNames {
  private static final Pattern JAVA_SPAN = Pattern.compile("[@.]?\\w+(\\.\\w+)*([(<].*| = .*)?");
  private static final Pattern WORD = Pattern.compile("(?:([A-Z]\\w*)\\.)?(\\w+)");
  private static final Set<String> OTHER_LANGUAGES =
      Set.of("docs/python.md", "docs/node.md", "docs/other-languages.md", "docs/http-api.md");

  /**
   * A type, or a member of it.
   *
   * @param type the type that the page uses, which may inherit the member from an unnamed one
   */
  private record Shown(TypeElement type, Element element) {}

  private final JavacTask task;
  private final Map<String, String> errors = new TreeMap<>();
  private final Set<TypeElement> supported = new HashSet<>();
  private final Map<String, Set<Shown>> byPage = new HashMap<>();

  /** The compiler must have the libraries of that checkout on its class path. */
  ShownNames(Checkout checkout, Javac javac) throws IOException {
    List<Page> pages = checkout.userPages();
    List<JavaExample> examples = new ArrayList<>(JavaExample.of(pages));
    // The shop has classes of the same names as the application in spring.md.
    examples.addAll(JavaExample.ofShop(checkout, "sample"));
    examples.add(JavaExample.reader());
    task = javac.task(examples, errors);
    Iterable<? extends CompilationUnitTree> units = task.parse();
    task.analyze();
    if (!errors.isEmpty()) {
      throw new IllegalStateException("The examples do not fit their own build: " + errors);
    }

    String packages = checkout.read("pom.xml").replaceAll("(?s).*<quorate.api>(.*?)<.*", "$1");
    for (String name : packages.split(",")) {
      addSupported(task.getElements().getPackageElement(name));
    }
    int index = 0;
    for (CompilationUnitTree unit : units) {
      String page = examples.get(index++).name.split(" ", 2)[0];
      if (!page.equals("Reader")) {
        scan(unit, shownOn(page));
      }
    }
    List<Page> javaPages =
        pages.stream().filter(page -> !OTHER_LANGUAGES.contains(page.name())).toList();
    javaPages.forEach(this::addTypesOfProse);
    // A member can lead to the type of another member.
    for (int before = 0; before != all().size(); ) {
      before = all().size();
      javaPages.forEach(this::addMembersOfProse);
    }
  }

  /**
   * Returns names such as {@code io.quorate.Quorate} and {@code io.quorate.Quorate#close()}. Each
   * maps to the name of its declaration, which differs for an inherited member.
   */
  Map<String, String> declarations() {
    Map<String, String> names = new TreeMap<>();
    for (Shown each : all()) {
      String declaration = nameOf(each.element);
      names.put(nameOf(each.type) + declaration.replaceFirst("[^#]+", ""), declaration);
    }
    return names;
  }

  /** Returns the supertypes on which a program may rely, for the name of each shown type. */
  Map<String, List<String>> supertypes() {
    Set<TypeElement> shown = typesIn(all());
    Map<String, List<String>> result = new TreeMap<>();
    for (TypeElement type : shown) {
      result.put(
          nameOf(type),
          above(type)
              .filter(it -> shown.contains(it) || !isOurs(it))
              .map(this::nameOf)
              .filter(name -> !name.equals("java.lang.Record"))
              .toList());
    }
    return result;
  }

  private static Set<TypeElement> typesIn(Set<Shown> shown) {
    return shown.stream().map(Shown::type).collect(Collectors.toSet());
  }

  private boolean isOurs(Element element) {
    return nameOf(element).startsWith("io.quorate.");
  }

  private Stream<Element> above(Element type) {
    return task.getTypes().directSupertypes(type.asType()).stream()
        .map(task.getTypes()::asElement)
        .flatMap(parent -> Stream.concat(Stream.of(parent), above(parent)));
  }

  private Set<Shown> shownOn(String page) {
    return byPage.computeIfAbsent(page, none -> new HashSet<>());
  }

  private Set<Shown> all() {
    return byPage.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  private void addSupported(Element parent) {
    for (TypeElement type : ElementFilter.typesIn(parent.getEnclosedElements())) {
      if (type.getModifiers().contains(Modifier.PUBLIC)) {
        supported.add(type);
        addSupported(type);
      }
    }
  }

  private void scan(CompilationUnitTree unit, Set<Shown> shown) {
    Trees trees = Trees.instance(task);
    new TreePathScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
        // The child of a call names the same method, and also its receiver.
        if (tree != null && tree.getKind() != Tree.Kind.METHOD_INVOCATION) {
          TreePath path = new TreePath(getCurrentPath(), tree);
          Element element = trees.getElement(path);
          if (element instanceof TypeElement type) {
            add(type, type, shown);
          } else if (tree instanceof LambdaExpressionTree) {
            addType(trees.getTypeMirror(path), shown);
          } else if (element != null
              && element.getEnclosingElement() instanceof TypeElement owner) {
            add(receiver(trees, path).orElse(owner), element, shown);
          }
        }
        return super.scan(tree, unused);
      }
    }.scan(new TreePath(unit), null);
  }

  private Optional<TypeElement> receiver(Trees trees, TreePath path) {
    return path.getLeaf() instanceof MemberSelectTree select
            && trees.getTypeMirror(new TreePath(path, select.getExpression()))
                instanceof DeclaredType type
        ? Optional.of((TypeElement) type.asElement())
        : Optional.empty();
  }

  /** Adds an element of Quorate. A member also shows its type and its result. */
  private void add(TypeElement type, Element element, Set<Shown> shown) {
    if (supported.contains(type)
        && element.getModifiers().contains(Modifier.PUBLIC)
        && isOurs(element)
        && shown.add(new Shown(type, element))) {
      add(type, type, shown);
      addType(
          element instanceof ExecutableElement method ? method.getReturnType() : element.asType(),
          shown);
    }
  }

  private void addType(TypeMirror type, Set<Shown> shown) {
    if (type instanceof DeclaredType declared) {
      add((TypeElement) declared.asElement(), declared.asElement(), shown);
      declared.getTypeArguments().forEach(argument -> addType(argument, shown));
    }
  }

  private static List<MatchResult> words(Page page) {
    return page.spans().stream()
        .filter(JAVA_SPAN.asMatchPredicate())
        .map(span -> span.replaceAll("\".*?\"", ""))
        .filter(span -> !span.matches("[a-z]+(\\.[a-z]+)+")) // a setting or a file
        .flatMap(span -> WORD.matcher(span).results())
        .toList();
  }

  /** Prefers a top-level type to the nested ones of the same name. */
  private List<TypeElement> typesNamed(@Nullable String name) {
    List<TypeElement> types =
        supported.stream().filter(type -> type.getSimpleName().toString().equals(name)).toList();
    List<TypeElement> topLevel =
        types.stream().filter(it -> !it.getNestingKind().isNested()).toList();
    return topLevel.isEmpty() ? types : topLevel;
  }

  private void addTypesOfProse(Page page) {
    for (MatchResult word : words(page)) {
      Stream.concat(typesNamed(word.group(1)).stream(), typesNamed(word.group(2)).stream())
          .forEach(type -> add(type, type, shownOn(page.name())));
    }
  }

  private void addMembersOfProse(Page page) {
    Set<Shown> shown = shownOn(page.name());
    for (MatchResult word : words(page)) {
      String name = word.group(2);
      List<Shown> members =
          members(word.group(1) == null ? typesIn(shown) : typesNamed(word.group(1)), name);
      // On a page about something else, a plain word is rarely a member.
      boolean looksLikeJava =
          !page.blocks("java").isEmpty()
              || name.matches("[a-z]+[A-Z].*")
              || page.text().contains(name + "(");
      if (members.isEmpty() && word.group(1) == null && looksLikeJava) {
        members = members(typesIn(all()), name);
      }
      members.forEach(member -> add(member.type, member.element, shown));
    }
  }

  private List<Shown> members(Collection<TypeElement> types, String name) {
    return types.stream()
        .flatMap(
            type ->
                task.getElements().getAllMembers(type).stream()
                    .filter(member -> !(member instanceof TypeElement))
                    .filter(member -> member.getSimpleName().contentEquals(name))
                    .filter(member -> member.getModifiers().contains(Modifier.PUBLIC))
                    .map(member -> new Shown(type, member)))
        .toList();
  }

  private String nameOf(Element element) {
    if (element instanceof TypeElement type) {
      return task.getElements().getBinaryName(type).toString();
    }
    String name =
        element.getKind() == ElementKind.CONSTRUCTOR ? "new" : "" + element.getSimpleName();
    String parameters =
        element instanceof ExecutableElement method
            ? method.getParameters().stream()
                .map(parameter -> nameOf(task.getTypes().erasure(parameter.asType())))
                .collect(Collectors.joining(",", "(", ")"))
            : "";
    return nameOf(element.getEnclosingElement()) + "#" + name + parameters;
  }

  private String nameOf(TypeMirror type) {
    if (type instanceof ArrayType array) {
      return nameOf(array.getComponentType()) + "[]";
    }
    return type instanceof DeclaredType declared ? nameOf(declared.asElement()) : type.toString();
  }
}
