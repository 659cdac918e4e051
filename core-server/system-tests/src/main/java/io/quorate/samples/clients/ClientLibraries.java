package io.quorate.samples.clients;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** An environment into which {@code recipes/bin/prepare-tests} installs both libraries. */
public enum ClientLibraries {
  /** Has only the packages and their dependencies. */
  BARE,
  /** Also has web frameworks and database drivers. */
  FULL;

  /** Returns the root of the checkout from which this class was built. */
  public static Path checkout() {
    String classes =
        ClientLibraries.class.getProtectionDomain().getCodeSource().getLocation().toString();
    for (Path path = Path.of(URI.create(classes)); path != null; path = path.getParent()) {
      if (Files.isDirectory(path.resolve("core-client"))) {
        return path;
      }
    }
    throw new IllegalStateException("Expected core-client in a parent of " + classes);
  }

  public Path home() {
    Path home = checkout().resolve("target/clients").resolve(name().toLowerCase(Locale.ROOT));
    if (!Files.isDirectory(home)) {
      throw new IllegalStateException("Expected " + home + ". Run recipes/bin/prepare-tests.");
    }
    return home;
  }

  /** Returns the path of {@code python3} or {@code node}. */
  public String program(String name) {
    return home().resolve("bin").resolve(name).toString();
  }

  /** Copies a script into a new folder of a directory, where Node finds the library. */
  public Path copy(Path script, Path directory) throws IOException {
    Path folder = Files.createTempDirectory(directory, "script");
    Files.createSymbolicLink(folder.resolve("node_modules"), home().resolve("node_modules"));
    return Files.copy(script, folder.resolve(script.getFileName()));
  }
}
