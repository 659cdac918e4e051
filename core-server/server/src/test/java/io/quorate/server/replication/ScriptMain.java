package io.quorate.server.replication;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Runs scripts of {@link ScriptTest} by name. Exits with 0 if all of them fail, as they must with a
 * mutant.
 */
public final class ScriptMain {
  private ScriptMain() {}

  public static void main(String[] names) throws IOException {
    for (String name : names) {
      String written;
      try (InputStream script =
          ScriptMain.class.getResourceAsStream("/replication/" + name + ".txt")) {
        written = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      }
      String found;
      try {
        found = ScriptTest.run(written).equals(written) ? null : "goes another way";
      } catch (AssertionError | RuntimeException e) {
        found = e.getMessage();
      }
      System.out.println(name + ": " + found);
      if (found == null) {
        System.exit(1);
      }
    }
  }
}
