package io.quorate.server.fuzz;

import io.quorate.server.mutant.Mutant;
import java.util.List;

/**
 * A deliberate bug that the fuzzer must find, and that no seed reveals.
 *
 * @param symptom a part of the expected exception
 */
record FuzzMutant(String target, Mutant mutant, String symptom) {
  private static final String ZOOKEEPER =
      "core-server/zookeeper/src/main/java/io/quorate/server/zookeeper/";
  private static final String CONFIG =
      "recipes/recipes/src/main/java/io/quorate/recipes/config/internal/";

  static final List<FuzzMutant> ALL =
      List.of(
          new FuzzMutant(
              "zookeeper-data",
              new Mutant(
                  "trusted-length",
                  ZOOKEEPER + "migration/RecordInput.java",
                  "byte[] bytes = in.readNBytes(count);",
                  "byte[] all = new byte[Math.min(count, 64 << 20)]; byte[] bytes ="
                      + " java.util.Arrays.copyOf(all, in.readNBytes(all, 0, all.length));"),
              "AssertionError"),
          new FuzzMutant(
              "document",
              new Mutant(
                  "escape-at-the-end",
                  CONFIG + "format/Documents.java",
                  ".replace('\\r', '\\n') + \"\\n\";",
                  ".replace('\\r', '\\n');"),
              "StringIndexOutOfBoundsException"),
          new FuzzMutant(
              "zoo-cfg",
              new Mutant(
                  "unchecked-path",
                  ZOOKEEPER + "config/ZooCfg.java",
                  "withValidPaths(file, () -> translateSettings(file))",
                  "translateSettings(file)"),
              "InvalidPathException"));
}
