package io.quorate.server.cli.recipe;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.znode.Subtree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The locks, jobs, queues or configurations at and below a path. The recipes recognise their own
 * znodes.
 *
 * @param exists whether the path exists
 * @param found in the order of their paths
 * @param unreadable the znodes that the user may not read, and below which there can be more
 */
record RecipeSearch<T>(String root, boolean exists, List<T> found, List<String> unreadable) {
  private static final int NAMED_MAX = 5;
  private static final String INCOMPLETE =
      "Warning: The list can be incomplete. You may not read all of %s.";
  private static final Comparator<String> PARENTS_FIRST =
      Comparator.comparing(path -> path.replace('/', '\0'));

  /**
   * How to find and to print one kind of recipe.
   *
   * @param inspection describes the recipe at a path. It runs several times, as {@link RemoteTree}
   *     explains
   */
  record Kind<T>(
      Among among,
      BiFunction<ZnodeReader, String, Optional<T>> inspection,
      Function<List<T>, List<String>> table) {
    RecipeSearch<T> search(QuorateCommand quorate, String root) throws InterruptedException {
      return of(quorate.client.connect(), root, this);
    }

    void show(QuorateCommand quorate, String root, Display display) throws InterruptedException {
      show(quorate, root, display, it -> it.listing(it.found(), table.apply(it.found())));
    }

    /** Fails if the root does not exist. With --watch it may come and go. */
    void show(QuorateCommand quorate, String root, Display display, Printer<T> printer)
        throws InterruptedException {
      display.show(
          quorate.context(),
          () -> {
            RecipeSearch<T> search = search(quorate, root);
            if (!search.exists() && !display.watches()) {
              throw new CommandFailure("znode " + root + " does not exist");
            }
            return printer.listingOf(search);
          });
    }
  }

  /** Makes the output of a search, and may read more for it. */
  interface Printer<T> {
    Listing listingOf(RecipeSearch<T> search) throws InterruptedException;
  }

  /** Returns a table with a warning for each part of the tree that was not searched. */
  Listing listing(List<?> items, List<String> table) {
    List<String> lines = new ArrayList<>(table);
    unreadable.forEach(path -> lines.add(TextTable.printable(INCOMPLETE.formatted(path))));
    return new Listing(items, unreadable, lines);
  }

  record Listing(List<?> items, List<String> unreadable, @JsonIgnore List<String> lines)
      implements Display.View {}

  /** The znodes that can be a recipe. */
  enum Among {
    /** The parents of requests, however many other children they have. */
    LOCKS,
    PARENTS,
    ALL
  }

  /** Searches a subtree of any size, page by page. */
  private static <T> RecipeSearch<T> of(QuorateClient client, String root, Kind<T> kind)
      throws InterruptedException {
    SortedMap<String, T> found = new TreeMap<>(PARENTS_FIRST);
    SortedSet<String> unreadable = new TreeSet<>();
    Set<String> locks = new HashSet<>();
    RequestWindow window = new RequestWindow();
    Subtree.Walk walk = new Subtree(client, root).walkRecipes(unreadable::add);
    try {
      for (String next = walk.next(); next != null; next = walk.next()) {
        boolean isRequest =
            kind.among() == Among.LOCKS
                && !next.equals(root)
                && LockQueue.isEntry(ZnodePath.name(next));
        String path = isRequest ? ZnodePath.parent(next) : next;
        boolean isCandidate =
            switch (kind.among()) {
              case LOCKS -> isRequest && locks.add(path);
              case PARENTS -> walk.hasChildren();
              case ALL -> true;
            };
        if (!isCandidate || ZnodePath.isHidden(path)) {
          continue;
        }
        CompletableFuture<Optional<T>> result =
            RemoteTree.read(client, tree -> kind.inspection().apply(tree, path));
        window.add(
            () -> {
              try {
                client.join(result).ifPresent(recipe -> found.put(path, recipe));
              } catch (NoAuthException e) {
                unreadable.add(path);
              }
            });
      }
    } catch (NoNodeException e) {
      return new RecipeSearch<>(root, false, List.of(), List.of());
    }
    window.drain();
    return new RecipeSearch<>(root, true, List.copyOf(found.values()), List.copyOf(unreadable));
  }

  /** Returns the end of an error message about the root, which names the recipes below it. */
  String hint(String recipes, Function<T, String> pathOf) {
    List<String> paths = found.stream().map(pathOf).filter(path -> !path.equals(root)).toList();
    if (paths.isEmpty()) {
      return exists ? "" : ", which does not exist";
    }
    return ". %s below it: %s%s"
        .formatted(
            recipes,
            paths.stream()
                .limit(NAMED_MAX)
                .map(TextTable::printable)
                .collect(Collectors.joining(", ")),
            paths.size() > NAMED_MAX ? " and " + (paths.size() - NAMED_MAX) + " more" : "");
  }
}
