package io.quorate.recipes.discovery.internal;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RecipePaths;

/** The valid names and numbers of services and instances. */
public final class InstanceLimits {
  /** The warmth of an instance that gets its full share of the calls. */
  public static final int WARM = 100;

  public static final int PORT_MAX = 65_535;

  private InstanceLimits() {}

  /**
   * {@return whether a name can be that of a service or of an instance}
   *
   * @param name the name of a znode
   */
  public static boolean isListed(String name) {
    return !RecipePaths.isInternal(name) && !ZnodePath.isHidden(name);
  }

  /**
   * {@return the name of a service or an instance}
   *
   * @param name the name to check
   * @param what describes the name in the error message
   * @throws IllegalArgumentException if it is invalid, or if readers would not list it
   */
  public static String validName(String name, String what) {
    if (!isListed(RecipePaths.validName(name, what))) {
      throw new IllegalArgumentException(
          "The %s is reserved for the znodes of recipes: '%s'.".formatted(what, name));
    }
    return name;
  }
}
