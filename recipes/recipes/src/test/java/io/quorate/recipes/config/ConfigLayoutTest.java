package io.quorate.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.ConfigLayout.Source;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigLayoutTest {
  private final ConfigLayout shop = new ConfigLayout("shop", List.of("prod", "eu"));

  @Test
  void profileOverridesApplication_andFolderOverridesFile() {
    List<String> keys =
        List.of(
            "application.yml",
            "application.properties",
            "application/a",
            "shop.yml",
            "shop/z.yml",
            "shop/db/url",
            "application-prod.yml",
            "application,prod/a",
            "shop-prod.yml",
            "shop/application-prod.yml",
            "shop,prod/a",
            "application-eu.yml");

    assertThat(shop.sources(keys)).map(Source::key).isEqualTo(keys);
    assertThat(shop.sources(keys)).contains(new Source("shop/db/url", "", "db.url"));
    assertThat(keys).allMatch(key -> shop.children().contains(key.split("/", 2)[0]));
  }

  @Test
  void otherApplicationsAndProfiles_areLeftOut() {
    assertThat(
            shop.sources(
                List.of(
                    "pay.yml",
                    "shop-admin.yml",
                    "shop,dev/a",
                    "shop/shop-dev.yml",
                    "shop/.a",
                    "shop2/a")))
        .isEmpty();
  }
}
