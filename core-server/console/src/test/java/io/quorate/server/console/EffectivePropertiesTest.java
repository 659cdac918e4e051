package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.config.internal.ConfigLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.BoundPropertiesTrackingBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Goal: the console shows the values that Spring Boot binds from the same files. */
@Tag("slow")
class EffectivePropertiesTest {
  private static final List<String> CONDITIONS =
      List.of(
          "prod",
          "default",
          "'!prod'",
          "prod & eu",
          "dev | eu",
          "'!prod & eu'",
          "'!(prod & eu)'",
          "(dev | prod) & !eu",
          "'!(dev) & !!eu'",
          "dev, eu",
          "[dev, prod & eu]",
          "''",
          "PROD");

  private static final Map<String, String> FILES =
      Map.of(
          "application.yml",
              """
              base: &base {a: 1, b: 2}
              p:
                max-size: 1
                merged: {<<: *base, b: 3}
                scalars: [on, 010, 1.10, 1_000, 2020-01-02, ~, '1.10', grüß, 1:30]
                codes: {404: missing}
                paths: {'[/a-b]': 1}
                none: []
                nothing: {}
              hosts: [a, b, c]
              ---
              ---
              spring.config.activate.onProfile: prod
              p: {who: document of prod, routes: [{id: a, uri: x}, {id: b}]}
              """,
          "shop.yml",
              IntStream.range(0, CONDITIONS.size())
                  .mapToObj(
                      i ->
                          "spring.config.activate.on-profile: %s\np.if%d: x\n"
                              .formatted(CONDITIONS.get(i), i))
                  .collect(Collectors.joining("---\n")),
          "shop.properties",
              """
              p.who = shop
              p.tags[]=a, b
              p.text:grüß \\u00fc \\
                 more\\\\
              #---
              spring.config.activate.on-profile=eu
              hosts=x,y
              """,
          "application-prod.yml",
              "p: {who: prod, maxSize: 2, codes: {500: broken}, paths: {'[/ab]': 2}}\nhosts: [d]",
          "shop-eu.yaml", "p: {who: eu, max_size: 3}",
          "shop-dev.yml", "hosts: []",
          "shop-default.yml", "p.who: nobody",
          "other.yml", "p.who: other");

  private static EffectiveProperties.Result resolve(
      Map<String, String> files, List<String> profiles) {
    return EffectiveProperties.of(
        new ConfigLayout("shop", profiles),
        files.keySet(),
        key -> files.getOrDefault(key, "").getBytes(UTF_8),
        new Budget());
  }

  @Test
  void valuesAndOrigins_areThoseOfSpringBoot(@TempDir Path folder) throws IOException {
    for (Map.Entry<String, String> file : FILES.entrySet()) {
      Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
    for (List<String> profiles :
        List.<List<String>>of(
            List.of(),
            List.of("prod"),
            List.of("eu"),
            List.of("dev"),
            List.of("prod", "eu"),
            List.of("eu", "prod"))) {
      ConfigurableEnvironment boot = new AbstractEnvironment() {};
      boot.getPropertySources()
          .addFirst(
              new MapPropertySource(
                  "test",
                  Map.of(
                      "spring.config.name",
                      "application,shop",
                      "spring.config.location",
                      folder.toUri().toString())));
      ConfigDataEnvironmentPostProcessor.applyTo(boot, null, null, profiles);
      Map<ConfigurationPropertyName, String> expected = new HashMap<>();
      BindHandler recorder =
          new BoundPropertiesTrackingBindHandler(
              bound -> {
                TextResourceOrigin origin =
                    (TextResourceOrigin) ((PropertySourceOrigin) bound.getOrigin()).getOrigin();
                expected.put(
                    bound.getName(),
                    bound.getValue()
                        + " from "
                        + (origin == null ? "?" : origin.getResource().getFilename()));
              });
      Binder binder = Binder.get(boot);
      binder.bind("p", Bindable.mapOf(String.class, String.class), recorder);
      EffectiveProperties.Result shown = resolve(FILES, profiles);
      Map<ConfigurationPropertyName, String> actual = new HashMap<>();
      List<String> hosts = new ArrayList<>();
      for (EffectiveProperties.Property property : shown.properties()) {
        EffectiveProperties.Setting it = property.setting();
        if (it.name().startsWith("p.")) {
          actual.put(
              ConfigurationPropertyName.adapt(it.name(), '.'), it.value() + " from " + it.key());
        } else if (it.name().startsWith("hosts")) {
          hosts.add(it.value());
        }
      }
      assertThat(actual).as("%s", profiles).containsExactlyInAnyOrderEntriesOf(expected);
      assertThat(String.join(",", hosts))
          .isEqualTo(String.join(",", binder.bind("hosts", String[].class).get()));
      assertThat(shown.warnings()).isEmpty();
    }
  }

  @Test
  void properties_areSplitAsBySpringBoot() throws IOException {
    List<String> lines =
        List.of(
            "#---",
            "!---",
            " #---",
            "#--- \ng=1",
            "#----",
            "# c",
            "! c\\",
            "",
            "a=1",
            "b 2 ",
            "c=x\\\n  y",
            "d=\\\n#---",
            "e",
            " f : =\\t\r");
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      String text =
          random.ints(7, 0, lines.size()).mapToObj(lines::get).collect(Collectors.joining("\n"));
      byte[] data = text.getBytes(UTF_8);
      assertThat(
              new PropertyFiles(new Budget())
                  .read("a.properties", data).stream()
                      .filter(it -> !it.isEmpty())
                      .map(Object::toString))
          .as("%s", text)
          .containsExactlyElementsOf(
              new PropertiesPropertySourceLoader()
                  .load("a", new ByteArrayResource(data)).stream()
                      .map(it -> it.getSource().toString())
                      .toList());
    }
  }

  @Test
  void unknownResult_causesAWarning() {
    assertThat(
            List.of(
                "a: [",
                "a: &a [*a]",
                "{cipher}abcd",
                "spring.profiles: dev",
                "spring.profiles.include: eu",
                "spring.config.import: other.yml",
                "spring.config.activate.on-cloud-platform: kubernetes",
                "spring.config.activate.on-profile: a & b | c",
                "spring.config.activate.on-profile: " + "(".repeat(50_000)))
        .allSatisfy(
            text -> assertThat(resolve(Map.of("shop.yml", text), List.of()).warnings()).hasSize(1));
  }

  @Test
  void aliasesAndLongKeys_cannotFillTheMemory() {
    String text = "a: &a " + "x".repeat(20_000) + "\nb: [" + "*a, ".repeat(1_000) + "]";
    assertThat(resolve(Map.of("shop.yml", text), List.of()).warnings())
        .anyMatch(it -> it.contains("aliases"));
    String longKey = "? " + "x".repeat(20_000) + "\n: [" + "1, ".repeat(1_000) + "]";
    assertThatThrownBy(() -> resolve(Map.of("shop.yml", longKey), List.of()))
        .hasMessageContaining("too much data");
  }
}
