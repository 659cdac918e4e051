package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.recipes.config.internal.Documents;
import io.quorate.recipes.internal.PropertyLine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads files into flat properties, as Spring Boot's loaders do. */
record PropertyFiles(Budget budget) {
  private static final int BYTES_PER_PROPERTY = 100;

  /**
   * Returns the documents of a file. Throws an {@link IllegalArgumentException} if it is broken.
   */
  List<Map<String, String>> read(String key, byte[] data) throws IOException {
    Documents.check(key, null, data); // also limits the depth and the aliases
    if (Documents.formatOf(key) == Documents.Format.YAML) {
      return yaml(data);
    }
    if (!key.endsWith(".xml")) {
      return properties(new String(data, ISO_8859_1));
    }
    Properties xml = new Properties();
    xml.loadFromXML(new ByteArrayInputStream(data));
    Map<String, String> document = new LinkedHashMap<>();
    flatten("", xml, document);
    return List.of(document);
  }

  private List<Map<String, String>> yaml(byte[] data) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    SafeConstructor datesAsText =
        new SafeConstructor(options) {
          @Override
          protected Object constructObject(Node node) {
            return node instanceof ScalarNode text && node.getTag().equals(Tag.TIMESTAMP)
                ? text.getValue()
                : super.constructObject(node);
          }
        };
    List<Map<String, String>> documents = new ArrayList<>();
    for (Object root : new Yaml(datesAsText).loadAll(new ByteArrayInputStream(data))) {
      Map<String, String> document = new LinkedHashMap<>();
      flatten(root instanceof Map ? "" : "document", root == null ? Map.of() : root, document);
      documents.add(document);
    }
    return documents;
  }

  private void flatten(String name, @Nullable Object value, Map<String, String> into) {
    budget.spend((long) BYTES_PER_PROPERTY + name.length());
    if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, child) -> {
            String part = key instanceof String text ? text : "[" + scalar(key) + "]";
            flatten(
                name.isEmpty() || part.startsWith("[") ? name + part : name + "." + part,
                child,
                into);
          });
    } else if (value instanceof Collection<?> list && !list.isEmpty()) {
      int index = 0;
      for (Object element : list) {
        flatten(name + "[" + index++ + "]", element, into);
      }
    } else {
      into.put(name, scalar(value));
    }
  }

  /** Prints no collection, because aliases can make one huge. */
  private String scalar(@Nullable Object value) {
    String text =
        value == null || value instanceof Collection || value instanceof Map
            ? ""
            : value.toString();
    budget.spend(text.length());
    return text;
  }

  /** A separator next to a comment is a comment itself. */
  private List<Map<String, String>> properties(String text) throws IOException {
    Deque<Map<String, String>> documents = new ArrayDeque<>();
    Map<String, String> document = new LinkedHashMap<>();
    String previous = "";
    for (PropertyLine each : PropertyLine.split(text)) {
      budget.checkTime();
      String line = text.substring(each.start(), each.end());
      if (line.matches("[#!]---\\s*+") && !previous.startsWith(line.substring(0, 1))) {
        if (!document.isEmpty()) {
          documents.add(document);
          document = new LinkedHashMap<>();
        }
        continue;
      }
      previous = line.stripLeading();
      if (!each.isComment()) {
        readProperty(line, document);
      } else if (document.isEmpty() && !documents.isEmpty()) {
        document = documents.removeLast();
      }
    }
    documents.add(document);
    return List.copyOf(documents);
  }

  private void readProperty(String line, Map<String, String> into) throws IOException {
    Properties one = new Properties();
    one.load(new StringReader(line));
    for (String name : one.stringPropertyNames()) {
      String value = one.getProperty(name);
      if (name.endsWith("[]")) {
        flatten(
            name.substring(0, name.length() - 2),
            Stream.of(value.split(",", -1)).map(String::stripLeading).toList(),
            into);
      } else {
        flatten(name, value, into);
      }
    }
  }
}
