package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: an apply stores exactly a commit, and deletes only what its repository has removed. */
@Tag("slow")
class ConfigGitTest extends ConfigFixture {
  private Path repository(String folder, String... files) throws Exception {
    Path top = Files.createDirectories(directory.resolve(folder));
    for (String file : files) {
      write("../" + folder + "/" + file, "from: " + folder);
    }
    git(top, "init -q");
    commit(top);
    return top;
  }

  private void commit(Path top) throws Exception {
    git(top, "add -A");
    git(top, "commit -q --allow-empty -m Change");
  }

  private String apply(int expected, Path folder, String options) {
    return run(expected, "apply " + folder + " --root @ " + options);
  }

  @Test
  void cloneWithoutItsSubmodule_isRefused() throws Exception {
    Path payments = repository("payments", "gateway.yml");
    Path full = repository("full", "shop.yml");
    git(full, "submodule add -q " + payments + " payments");
    Files.createSymbolicLink(full.resolve("linked.yml"), Path.of("payments/gateway.yml"));
    commit(full);
    apply(0, full, "");
    Map<String, String> all = values();
    assertThat(all).containsOnlyKeys("shop.yml", "linked.yml", "payments/gateway.yml");
    git("clone -q full ci");
    Path ci = directory.resolve("ci");

    for (String options : List.of("", "--stages 1", "--force --prune", "--uncommitted")) {
      assertThat(apply(1, ci, options)).contains("lacks", "payments");
    }
    apply(0, ci, "--exclude payments --exclude linked.yml");
    assertThat(values()).isEqualTo(all);

    git(ci, "submodule update -q --init");
    assertThat(apply(0, ci, "")).contains("No value differs");
  }

  @Test
  void otherRepository_otherFolder_andCopyWithoutGit_neitherDeleteNorOverwrite() throws Exception {
    Path shop = repository("shop", "application.yml", "shop.yml", "test/application.yml");
    apply(0, shop, "");
    Map<String, String> first = values();
    write("application.yml", "from: shop");

    for (Path other :
        List.of(
            repository("billing", "application.yml", "billing.yml"),
            shop.resolve("test"),
            file(""))) {
      assertThat(apply(1, other, "--overwrite")).contains("another source", "shop.yml", "--prune");
    }
    Path superset = repository("all", "application.yml", "shop.yml", "test/application.yml", "new");
    assertThat(apply(1, superset, "")).contains("The last apply came from", "--overwrite");
    assertThat(values()).isEqualTo(first);

    apply(0, directory.resolve("billing"), "--prune --overwrite");
    assertThat(values()).containsOnlyKeys("application.yml", "billing.yml");
  }

  @Test
  void repositoryThatBeganAsACopy_deletesOnlyWithPrune() throws Exception {
    Path shop = repository("shop", "a.yml", "b.yml");
    git(shop, "remote add origin https://git.example/team/shop.git");
    apply(0, shop, "");
    git("clone -q " + shop.toRealPath() + " copy");
    Path copy = directory.resolve("copy");
    git(copy, "remote set-url origin git@git.example:team/billing.git");
    Files.delete(copy.resolve("b.yml"));
    commit(copy);

    assertThat(apply(1, copy, "")).contains("git.example/team/shop", "b.yml");
    assertThat(values()).containsOnlyKeys("a.yml", "b.yml");

    apply(0, copy, "--prune");
    assertThat(values()).containsOnlyKeys("a.yml");
  }

  @Test
  void shallowClone_deletesWhatItsRepositoryHasRemoved() throws Exception {
    Path shop = repository("shop", "a.yml", "b.yml");
    apply(0, shop, "");
    Files.delete(shop.resolve("b.yml"));
    commit(shop);
    git("clone -q --depth 1 file://" + shop.toRealPath() + " ci");

    apply(0, directory.resolve("ci"), "");

    assertThat(values()).containsOnlyKeys("a.yml");
  }

  /** An older build has recorded no repository either. */
  @Test
  void afterAnApplyWithoutGit_theHistoryMustShowARemoval() throws Exception {
    write("a.yml", "from: shop", "b.yml", "from: shop");
    apply(0, "");

    assertThat(apply(1, repository("other", "a.yml"), "")).contains("b.yml", "no commit");

    Path shop = repository("shop", "a.yml", "b.yml");
    Files.delete(shop.resolve("b.yml"));
    commit(shop);
    apply(0, shop, "");
    assertThat(values()).containsOnlyKeys("a.yml");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://ci:token@git.example.com/team/config.git",
        "https://git.example.com:8443/team/config/",
        "git@git.example.com:team/config.git",
        "ssh://git@git.example.com:2222/team/config"
      })
  void addressesOfOneRepository_areEqual_andHaveNoToken(String url) {
    assertThat(GitCheckout.addressOf(url)).isEqualTo("git.example.com/team/config");
  }

  @Test
  void fileWithAFilter_isStoredAsItsAuthorSeesIt() throws Exception {
    Path top = repository("shop", "plain.yml");
    git(top, "config filter.reversed.clean rev");
    git(top, "config filter.reversed.smudge rev");
    write("../shop/.gitattributes", "secret filter=reversed\n", "../shop/secret", "sesame\n");
    commit(top);

    apply(0, top, "");

    assertThat(values()).containsEntry("secret", "sesame\n");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void ignoredUntrackedAndAbsentFiles_inAnyOrder_changeNoValue(long seed) throws Exception {
    SplittableRandom dice = new SplittableRandom(seed);
    Path top = repository("config", "kept");
    Map<String, String> committed = new TreeMap<>(Map.of("kept", "from: config"));
    for (int step = 0; step < 25; step++) {
      String key = List.of("", "a/", "b/c/").get(dice.nextInt(3)) + "file" + dice.nextInt(3);
      boolean isTracked = committed.containsKey(key);
      switch (dice.nextInt(6)) {
        case 0, 1 -> {
          git(top, "sparse-checkout disable");
          write(key, "step " + step);
          git(top, "add -f " + key);
          git(top, "commit -qm Add");
          committed.put(key, "step " + step);
        }
        case 2 -> {
          git(top, "rm -q --sparse --cached --ignore-unmatch " + key);
          git(top, "commit -q --allow-empty -m Remove");
          committed.remove(key);
        }
        case 3 -> {
          Files.deleteIfExists(file(key));
          write(isTracked ? key + ".bak" : key, "never committed");
        }
        case 4 -> write(".gitignore", key, key + ".local", "never committed");
        default -> git(top, "sparse-checkout set a");
      }

      apply(0, "");

      assertThat(values()).as("after step %d", step).isEqualTo(committed);
    }
  }
}
