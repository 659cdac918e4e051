package io.quorate.samples.compatibility;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.SimpleJavaFileObject;

/** A Java block of a page, or a file of a sample, as a compilation unit. */
final class JavaExample extends SimpleJavaFileObject {
  private static final String READER = "samples/compatibility/src/test/programs/Reader.java";
  private static final Pattern FILE = Pattern.compile("(package|import) ");
  private static final Pattern MEMBERS = Pattern.compile("@|/\\*\\*|static |void ");
  private static final Pattern TYPE = Pattern.compile("(?m)^(?:public )?(?:class|record) (\\w+)");
  private static final Pattern OTHER_LIBRARY =
      Pattern.compile("// (Curator|Redisson|Hazelcast|jetcd)\n");
  private static final Pattern OF_A_QUEUE = Pattern.compile("Webhook|WorkQueue|\\bhooks\\.");

  /** {@code Reader} cannot name a queue, because it must also compile with format 1. */
  private static final String QUEUE_HEADER =
      """
      import io.quorate.recipes.queue.*;
      class %1$s_reader extends Reader {
        record Webhook(String invoice) {}
        WorkQueue<Webhook> hooks;
      }
      class %1$s extends %1$s_reader\
      """;

  /** A name such as {@code docs/api.md 2}, for the second Java block of that page. */
  final String name;

  final String className;

  /** Whether the block consists of statements, which {@code Reader} can run. */
  final boolean isStatements;

  private final String source;

  private JavaExample(String name, String className, boolean isStatements, String source) {
    super(URI.create("string:///" + className + ".java"), Kind.SOURCE);
    this.name = name;
    this.className = className;
    this.isStatements = isStatements;
    this.source = source;
  }

  /** Returns the class that stands in for the reader's own code. */
  static JavaExample reader() {
    return ofFile("Reader", Checkout.CURRENT.read(READER));
  }

  static List<JavaExample> ofFolder(Checkout checkout, String folder) {
    return checkout.files(folder).stream()
        .filter(file -> !file.endsWith("package-info.java"))
        .map(file -> ofFile(folder, checkout.read(file.toString())))
        .toList();
  }

  /** Returns the main code of the shop, moved to a package of the caller's choice. */
  static List<JavaExample> ofShop(Checkout checkout, String packageName) {
    return checkout.files("samples/shop/src/main/java").stream()
        .map(Path::toString)
        .map(file -> checkout.read(file).replace("package shop;", "package " + packageName + ";"))
        .map(code -> ofFile("samples/shop/README.md", code))
        .toList();
  }

  /** Returns the blocks of the pages, without those that show another library for comparison. */
  static List<JavaExample> of(List<Page> pages) {
    String reader = Checkout.CURRENT.read(READER);
    String imports = reader.substring(0, reader.indexOf("/**"));
    List<JavaExample> examples = new ArrayList<>();
    for (Page page : pages) {
      List<String> blocks = page.blocks("java");
      for (int i = 0; i < blocks.size(); i++) {
        if (!OTHER_LIBRARY.matcher(blocks.get(i)).lookingAt()) {
          examples.add(ofBlock(page.name() + " " + (i + 1), blocks.get(i), imports));
        }
      }
    }
    return examples;
  }

  private static JavaExample ofBlock(String name, String code, String imports) {
    if (FILE.matcher(code).lookingAt()) {
      return ofFile(name, code);
    }
    boolean isStatements = !MEMBERS.matcher(code).lookingAt();
    String members =
        isStatements
            ? "void run() throws Exception {\n%s}"
                .formatted(code.replaceAll("\"(n1|127\\.0\\.0\\.1):2181,[^\"]*\"", "servers"))
            : code.replace("{ ... }", "{}");
    String className = name.replaceAll("\\W", "_");
    String header = OF_A_QUEUE.matcher(code).find() ? QUEUE_HEADER : "class %1$s extends Reader";
    String source = "%s%s {\n%s\n}".formatted(imports, header.formatted(className), members);
    return new JavaExample(name, className, isStatements, source);
  }

  private static JavaExample ofFile(String name, String code) {
    Matcher type = TYPE.matcher(code);
    return new JavaExample(name, type.find() ? type.group(1) : "Imports", false, code);
  }

  @Override
  public boolean isNameCompatible(String simpleName, Kind kind) {
    return !simpleName.endsWith("-info");
  }

  @Override
  public CharSequence getCharContent(boolean ignoreEncodingErrors) {
    return source;
  }
}
