package io.quorate.recipes.traps;

import io.quorate.data.ZnodeStat;
import java.util.EnumMap;
import java.util.Map;

/** The contract of a recipe whose data outlives its use, and whose users do not queue. */
abstract class StoredDataContract extends RecipeContract {
  /** Reasons for a recipe with single operations, such as a counter. */
  static final Map<CommonTrap, String> COUNTER =
      Map.of(
          CommonTrap.C6,
          "It holds no grant.",
          CommonTrap.C8,
          "It holds no grant.",
          CommonTrap.C10,
          "It holds no grant.",
          CommonTrap.C17,
          "Writers do not wait for each other.",
          CommonTrap.C18,
          "It has no listeners.",
          CommonTrap.C19,
          "It has no listeners.");

  /** Reasons for a configuration. */
  static final Map<CommonTrap, String> CONFIG =
      Map.of(
          CommonTrap.C6,
          "The data outlives the session. `ConfigCommonTrapsTest` checks its age.",
          CommonTrap.C10,
          "`ConfigCommonTrapsTest` shows that the age grows and the value catches up.",
          CommonTrap.C18,
          "Listeners are not called when a session ends. `ConfigTrapsTest` uses changes"
              + " instead.",
          CommonTrap.C19,
          "Listeners are not called when a session ends. `ConfigTrapsTest` uses changes"
              + " instead.");

  /** Reasons for a recipe that only reads. */
  static final Map<CommonTrap, String> CACHE =
      Map.of(
          CommonTrap.C1,
          "It writes nothing.",
          CommonTrap.C2,
          "It writes nothing.",
          CommonTrap.C3,
          "It writes nothing.",
          CommonTrap.C4,
          "It writes nothing.",
          CommonTrap.C20,
          "It decides nothing. It may show the old data of that server, and its age grows.");

  /** Returns the result of {@link #instead}. The more specific reason for a trap wins. */
  static Map<CommonTrap, String> reasons(
      Map<CommonTrap, String> ofKind, Map<CommonTrap, String> ofRecipe) {
    Map<CommonTrap, String> all = new EnumMap<>(CommonTrap.class);
    all.put(CommonTrap.C3, "It releases nothing, and C1 covers each further write.");
    all.put(CommonTrap.C17, "Readers do not wait for each other.");
    all.put(CommonTrap.C22, "Nothing is ordered by sequential names.");
    all.putAll(ofKind);
    all.putAll(ofRecipe);
    return all;
  }

  /** Most of these tests store values of one byte, which tells them from the recipe's own data. */
  @Override
  boolean counts(String where, ZnodeStat stat) {
    return stat.dataLength() == 1;
  }

  @Override
  final int znodesLeft() {
    return znodesInEffect();
  }

  @Override
  final boolean exclusive() {
    return false;
  }
}
