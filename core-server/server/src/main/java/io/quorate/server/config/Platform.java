package io.quorate.server.config;

/** Tells which operating system runs this process. */
public final class Platform {
  private Platform() {}

  public static String name() {
    return System.getProperty("os.name");
  }

  public static boolean isWindows() {
    return name().startsWith("Windows");
  }

  public static boolean isLinux() {
    return name().equals("Linux");
  }
}
