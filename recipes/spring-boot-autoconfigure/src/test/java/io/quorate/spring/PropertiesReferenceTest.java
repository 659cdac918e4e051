package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/** Compares the table of the properties with the metadata that IDEs read, or writes it. */
class PropertiesReferenceTest {
  private static final Path PAGE = Path.of("../../docs/spring.md");
  private static final String BEGIN = "<!-- Generated from here by PropertiesReferenceTest. -->\n";
  private static final String HEADER = "\n| Property | Default | Meaning |\n| --- | --- | --- |\n";
  private static final String REWRITE =
      "To write it: mvn test -pl recipes/spring-boot-autoconfigure -am"
          + " -Dtest=PropertiesReferenceTest -Dsurefire.failIfNoSpecifiedTests=false"
          + " -Dquorate.test.jvmArgs=-Dquorate.rewrite=true";

  @Test
  void descriptions_areSentences() throws Exception {
    assertThat(properties())
        .isNotEmpty()
        .allSatisfy(
            property ->
                assertThat(property.path("description").asText()).matches("[A-Z][^{}@<>|]+\\."));
  }

  /** The properties outside a group come first, because every application needs a connection. */
  @Test
  void page_listsEachProperty() throws Exception {
    String rows =
        properties().stream()
            .filter(property -> nameOf(property).startsWith("quorate."))
            .sorted(
                Comparator.comparing(PropertiesReferenceTest::isInAGroup)
                    .thenComparing(PropertiesReferenceTest::nameOf))
            .map(PropertiesReferenceTest::row)
            .collect(Collectors.joining());
    String page = Files.readString(PAGE);
    String generated = page.substring(0, page.indexOf(BEGIN)) + BEGIN + HEADER + rows;

    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, generated);
    }
    assertThat(PAGE).as(REWRITE).hasContent(generated);
  }

  private static List<JsonNode> properties() throws Exception {
    Path file =
        Path.of(QuorateProperties.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolve("META-INF/spring-configuration-metadata.json");
    JsonNode properties = new ObjectMapper().readTree(file.toFile()).get("properties");
    return StreamSupport.stream(properties.spliterator(), false).toList();
  }

  private static String nameOf(JsonNode property) {
    return property.get("name").asText();
  }

  private static boolean isInAGroup(JsonNode property) {
    return nameOf(property).lastIndexOf('.') > "quorate".length();
  }

  private static String row(JsonNode property) {
    boolean isMap = property.get("type").asText().startsWith("java.util.Map");
    String value = property.path("defaultValue").asText();
    return "| `%s` |%s | %s |\n"
        .formatted(
            nameOf(property) + (isMap ? ".*" : ""),
            value.isEmpty() ? "" : " `" + value + "`",
            property.get("description").asText());
  }
}
