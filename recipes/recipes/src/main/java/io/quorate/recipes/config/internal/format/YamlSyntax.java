package io.quorate.recipes.config.internal.format;

import io.quorate.recipes.config.DocumentSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Loads YAML with the library and the options of Spring Boot, within a budget. No exception of the
 * library leaves this class, because their messages quote the document.
 */
final class YamlSyntax extends SafeConstructor {
  /** Each name repeats those above it, so the names can be far longer than their document. */
  static final int FIELD_CHARS_MAX = 4 << 20;

  /** The number of nodes after all aliases are expanded. */
  private static final int BUDGET = 250_000;

  /** Keys other than texts can make a hash table slow, so they cost more. */
  private static final int OTHER_KEY_COST = 25;

  /** Aliases multiply a long text, and the library prints a duplicate key with all its parts. */
  private static final int CHARS_PER_NODE = 16;

  private static final int DEPTH_MAX = 100;

  /** Parsing an integer takes quadratic time. */
  private static final int DIGITS_MAX = 1024;

  private final String key;
  private final List<Object> loaded = new ArrayList<>();
  private int spent;
  private @Nullable Node constructing;

  private YamlSyntax(String key, LoaderOptions options) {
    super(options);
    this.key = key;
  }

  static void check(String key, String text) {
    var unused = read(key, text);
  }

  /** Returns the texts by the names of Spring Boot. Those of several documents are joined. */
  static Map<String, String> valuesOf(String key, String text) {
    YamlSyntax yaml = read(key, text);
    Map<String, String> values = new TreeMap<>();
    yaml.spent = 0;
    yaml.loaded.forEach(document -> yaml.flatten("", document, values));
    return values;
  }

  private void flatten(String name, @Nullable Object value, Map<String, String> values) {
    spent += name.length();
    if (spent > FIELD_CHARS_MAX) {
      throw new IllegalArgumentException("too many names");
    } else if (value instanceof Map<?, ?> map) {
      map.forEach(
          (field, it) ->
              flatten(
                  name
                      + (name.isEmpty() || String.valueOf(field).startsWith("[") ? "" : ".")
                      + field,
                  it,
                  values));
    } else if (value instanceof List<?> list) {
      IntStream.range(0, list.size())
          .forEach(i -> flatten(name + "[" + i + "]", list.get(i), values));
    } else if (!name.isEmpty()) {
      values.merge(name, Objects.toString(value, ""), (earlier, later) -> earlier + ", " + later);
    }
  }

  private static YamlSyntax read(String key, String text) {
    for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
      if (!StreamReader.isPrintable(text.codePointAt(i))) {
        throw SyntaxErrors.at(key, text, i, "Invalid YAML. Remove the control character.");
      }
    }
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(BUDGET);
    YamlSyntax yaml = new YamlSyntax(key, options);
    yaml.load(new StreamReader(text), options);
    return yaml;
  }

  private void load(StreamReader reader, LoaderOptions options) {
    setAllowDuplicateKeys(false);
    try {
      Composer documents =
          new Composer(new ParserImpl(reader, options), new CountingResolver(), options);
      while (documents.checkNode()) {
        Node document = documents.getNode();
        visit(document, 0);
        loaded.add(constructDocument(document));
        constructing = null;
      }
    } catch (DocumentSyntaxException e) {
      throw e;
    } catch (DuplicateKeyException e) {
      throw invalid(e.getProblemMark(), "This key is a duplicate.");
    } catch (MarkedYAMLException e) {
      throw invalid(
          e.getProblemMark(),
          "Check the brackets and the indentation, which allows no tabs."
              + " Put a value with special characters in quotes.");
    } catch (RuntimeException e) {
      throw constructing == null
          ? invalid(reader.getMark(), "It is too large, nested too deeply, or has a wrong escape.")
          : invalid(constructing.getStartMark(), "The value does not fit its type.");
    }
  }

  @Override
  protected Object constructObject(Node node) {
    constructing = node;
    return super.constructObject(node);
  }

  private void visit(Node node, int depth) {
    spent += node instanceof ScalarNode text ? text.getValue().length() / CHARS_PER_NODE : 0;
    if (++spent > BUDGET || depth > DEPTH_MAX) {
      throw invalid(node.getStartMark(), "It is too large or too deep with its aliases expanded.");
    }
    if (node instanceof SequenceNode list) {
      list.getValue().forEach(element -> visit(element, depth + 1));
    } else if (node instanceof MappingNode map) {
      for (NodeTuple entry : map.getValue()) {
        Node name = entry.getKeyNode();
        spent += name.getTag().equals(Tag.STR) ? 0 : OTHER_KEY_COST;
        visit(name, depth + 1);
        visit(entry.getValueNode(), depth + 1);
      }
    } else if (node.getTag().equals(Tag.INT)
        && ((ScalarNode) node).getValue().length() > DIGITS_MAX) {
      throw invalid(node.getStartMark(), "This number is too long.");
    }
  }

  /** Stops the parser early, because a node of two bytes needs about 200 bytes of memory. */
  private static final class CountingResolver extends Resolver {
    private int nodes;

    @Override
    public Tag resolve(NodeId kind, String value, boolean implicit) {
      if (++nodes > BUDGET) {
        throw new IllegalArgumentException("too many nodes");
      }
      return super.resolve(kind, value, implicit);
    }
  }

  private DocumentSyntaxException invalid(Mark at, String advice) {
    return new DocumentSyntaxException(
        key, at.getLine() + 1, at.getColumn() + 1, "Invalid YAML. " + advice);
  }
}
