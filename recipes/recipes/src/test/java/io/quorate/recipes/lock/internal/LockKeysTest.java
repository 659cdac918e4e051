package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.internal.znodes.RecipePaths;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LockKeysTest {
  private static final List<String> PIECES =
      List.of(
          "",
          "/",
          ".",
          "~",
          "%",
          "%2F",
          "%31",
          "?",
          "\0",
          "\ud800",
          "\udc00",
          "%uD800",
          "kept",
          "delay",
          "lock-",
          "zk.__lock__",
          "permits-1-",
          "-",
          "000000000",
          "1",
          "x".repeat(249));

  @Test
  void differentKeys_getDifferentOrdinaryNames() {
    Set<String> keys = new HashSet<>();
    PIECES.forEach(a -> PIECES.forEach(b -> PIECES.forEach(c -> keys.add(a + b + c))));
    keys.remove("");
    // An attacker can send the name of another key's znode.
    keys.addAll(keys.stream().map(LockKeys::name).toList());

    Set<String> names = keys.stream().map(LockKeys::name).collect(Collectors.toSet());

    assertThat(names.size()).isEqualTo(keys.size());
    names.forEach(name -> RecipePaths.validName(name, "a key"));
    assertThat(names).noneMatch(RecipePaths::isInternal).noneMatch(RequestNames::isAlias);
  }

  @Test
  void encoding_neverChanges() {
    for (String plain : List.of("order:7", "ann@example.com", "ä b", "INV0000000001")) {
      assertThat(LockKeys.name(plain)).isEqualTo(plain);
    }
    assertThat(LockKeys.name("../5%\n\ud800")).isEqualTo("%2E.%2F5%25%0A%uD800");
    assertThat(LockKeys.name("~delay")).isEqualTo("%7Edelay");
    assertThat(LockKeys.name("lock-0000000001")).isEqualTo("lock-000000000%31");
    assertThat(LockKeys.name("x".repeat(251)))
        .isEqualTo("x".repeat(100) + "%%" + RecipePaths.sha256("x".repeat(251)));
  }

  @Test
  void keyWithoutAText_isRefused() {
    Runnable lambda = () -> {};
    for (Object key : new Object[] {null, "", new Object(), new byte[1], lambda}) {
      assertThatThrownBy(() -> LockKeys.name(key)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
