package io.quorate.server.zookeeper;

import io.quorate.server.QuorateServer;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/**
 * Mutants that swap two checks of an operation. As in ADR 0010, each is an edit of one source file,
 * and only that file is compiled. A separate class loader loads it with the other server classes,
 * so that the mutated server runs in the same JVM.
 */
enum SwappedChecks {
  VERSION_AFTER_CHILDREN(
      """
          requireVersion(op.expectedVersion(), found.stat().version());
      """,
      """
          checkDeletion(context, path, found);
          if (found.childCount() > 0) {
            HiddenFolders.deleteBelow(context, path, found);
            found = context.existing(path);
          }
      """),
  LIST_AFTER_PARENT(
      """
          List<Acl> own = op.inheritsAcl() ? null : aclToStore(context, op.acl());
      """,
      """
          String parent = slash == 0 ? ZnodePath.ROOT : given.substring(0, slash);
          unless(!isAlreadyOwn(context, op), ErrorCode.NODE_EXISTS);
          if (op.parents() > 0 && context.tree().at(parent) == null) {
            createParent(context, parent, op.parents() - 1, cause);
          }
          FoundZnode parentFound = context.require(parent, op);
      """);

  private static final String PACKAGE = "io.quorate.server.";
  private static final String OPERATIONS =
      "core-server/server/src/main/java/io/quorate/server/statemachine/Operations.java";

  private final String first;
  private final String second;

  SwappedChecks(String first, String second) {
    this.first = first;
    this.second = second;
  }

  /** Loads all server classes, and prefers the mutated ones. */
  private static final class ServerLoader extends URLClassLoader {
    ServerLoader(URL... classes) {
      super(classes, SwappedChecks.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        if (loaded == null && name.startsWith(PACKAGE)) {
          loaded = findClass(name);
        }
        return loaded == null ? super.loadClass(name, resolve) : loaded;
      }
    }
  }

  /** A test that uses a mutated server. */
  interface Use {
    void of(String connectString);
  }

  /**
   * Starts a mutated server, runs the test and stops the server.
   *
   * @param work an empty directory
   */
  void run(Path work, Use use) throws Exception {
    try (ServerLoader loader =
        new ServerLoader(
            compile(work).toUri().toURL(),
            classes(QuorateServer.class),
            classes(ZooKeeperProtocol.class),
            classes(EmbeddedEnsemble.class))) {
      Class<?> type = loader.loadClass(EmbeddedEnsemble.class.getName());
      try (AutoCloseable ensemble =
          (AutoCloseable) type.getMethod("start", int.class).invoke(null, 1)) {
        use.of((String) type.getMethod("connectString").invoke(ensemble));
      }
    }
  }

  /** Returns the location of the module that contains this class. */
  private static URL classes(Class<?> one) {
    return one.getProtectionDomain().getCodeSource().getLocation();
  }

  private Path compile(Path work) throws IOException {
    return new Mutant(name(), OPERATIONS, first + second, second + first).compile(work);
  }
}
