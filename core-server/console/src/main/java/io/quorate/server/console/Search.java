package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Finds recipes, clients and znodes by a part of their name. Used for one request. */
final class Search {
  private static final int MATCHES_MAX = 50;

  /** Users search while they type, so one search must stay cheap in any tree. */
  private static final int VISITS_MAX = 100_000;

  private final ReadableTree tree;
  private final Query query;
  private final Map<String, Recipe> recipes = new LinkedHashMap<>();
  private final Map<String, Client> clients = new TreeMap<>();
  private final Map<String, TreeBrowser.Row> znodes = new LinkedHashMap<>();
  private final Set<String> gaps = new LinkedHashSet<>();
  private int visits;

  record Recipe(RecipeKind kind, String path) {}

  /**
   * @param session one of the sessions with this name
   */
  record Client(String name, String session, int sessions) {}

  /**
   * @param gaps says why matches may be missing; empty if none is
   */
  record Result(
      List<Recipe> recipes, List<Client> clients, List<TreeBrowser.Row> znodes, Set<String> gaps) {}

  private Search(ReadableTree tree, Query query) {
    this.tree = tree;
    this.query = query;
  }

  /** Searches for the parameter {@code q}. A text with a slash is compared with whole paths. */
  static Result of(ReadableTree tree, Query query) {
    if (query.matches("q", "")) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Type a part of a path, or of the name of a client or a service.");
    }
    Search search = new Search(tree, query);
    try {
      search.completePath();
      search.findClients();
      search.findRecipes();
      search.findZnodes();
    } catch (HttpProblem e) {
      search.gaps.add("The search ended early, because the tree is too large or too busy.");
    }
    return new Result(
        new ArrayList<>(search.recipes.values()),
        new ArrayList<>(search.clients.values()),
        new ArrayList<>(search.znodes.values()),
        search.gaps);
  }

  /** Needs no walk, so it finds a path in a tree of any size. */
  private void completePath() {
    String text = query.text("q").strip();
    int slash = text.lastIndexOf('/');
    String parent = slash <= 0 ? ZnodePath.ROOT : text.substring(0, slash);
    if (text.startsWith("/") && ZnodePath.isValid(parent) && tree.at(parent) != null) {
      new TreeBrowser(tree)
          .children(parent, text.substring(slash + 1), "").rows().stream()
              .filter(row -> row.preview() != null && !row.alias())
              .forEach(row -> add(znodes, row.path(), row));
    }
  }

  private void findClients() {
    for (SessionInfo info : tree.state().sessions().all()) {
      tree.budget().checkTime();
      String name = info.clientName();
      String id = Zxid.format(info.id());
      boolean isId = query.text("q").strip().startsWith("0x") && query.matches("q", id);
      if (isId || query.matches("q", name)) {
        Client known = clients.get(name);
        add(clients, name, new Client(name, id, known == null ? 1 : known.sessions() + 1));
      }
    }
  }

  private void findRecipes() {
    gaps.addAll(
        new RecipeFinder(tree)
            .find(
                path -> query.isInEnvironment(path) && query.matches("q", path),
                (kind, path) -> add(recipes, kind + path, new Recipe(kind, path))));
  }

  private void findZnodes() {
    boolean inPath = query.text("q").contains("/");
    tree.walk(
        query.environment(),
        () -> ++visits <= VISITS_MAX,
        (path, znode) -> {
          if (query.matches("q", inPath ? path : znode.name())
              && !RequestNames.isAlias(znode.name())
              && hasRoom(znodes, path)) {
            znodes.put(path, new TreeBrowser(tree).row(path, znode));
          }
          return znode.childCount() > 0 && !QueueReader.isFolder(tree, path);
        });
    if (tree.refusals().get() > 0) {
      gaps.add(RecipeFinder.UNREADABLE);
    }
    if (visits > VISITS_MAX) {
      gaps.add(
          "Only the first %d znodes were searched. Type a path from its first slash to find any."
              .formatted(VISITS_MAX));
    }
  }

  private <T> void add(Map<String, T> matches, String key, T match) {
    if (hasRoom(matches, key)) {
      matches.put(key, match);
    }
  }

  private boolean hasRoom(Map<String, ?> matches, String key) {
    if (matches.size() < MATCHES_MAX || matches.containsKey(key)) {
      return true;
    }
    gaps.add("There are more matches. Type a longer text.");
    return false;
  }
}
