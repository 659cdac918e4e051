package io.quorate.server.console;

import io.quorate.data.Identity;
import io.quorate.server.QuorateServer;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.audit.Journal;
import java.util.List;

/** Checks the role of the user, and calls the method that a request names. Thread-safe. */
final class Api {
  private final QuorateServer server;
  private final LocalNode node;
  private final Reports reports;
  private final Edits edits;

  /** What a browser learns before it signs in. */
  record Me(int server, List<String> identities, boolean mayView, boolean mayEdit) {}

  Api(QuorateServer server, LocalNode node, Reports reports, LocalClients clients) {
    this.server = server;
    this.node = node;
    this.reports = reports;
    edits = new Edits(server, clients);
  }

  /** Returns the data of the response, or throws an {@link ApiException}. */
  Object call(String method, WebConsole.Request request, Budget budget) {
    if (request.headers().getOrDefault("sec-fetch-site", "").endsWith("-site")) {
      throw new ApiException(403, "The console does not answer the pages of other sites.");
    }
    budget.checkTime(); // the request may have waited for a thread
    User user = User.of(request, server.config());
    if (method.equals("me")) {
      List<String> names = user.verified().stream().map(Identity::text).toList();
      return new Me(server.id(), names, user.mayView(), user.mayEdit());
    }
    if (!user.mayView()) {
      throw new ApiException(
          403, "Sign in with an identity that has the role viewer (auth.viewers).");
    }
    if (request.method().equals("POST")) {
      return post(method, request, user, budget);
    }
    if (method.equals("overview")) {
      return Overview.of(server.id(), reports.ofServers());
    }
    try (ReadableTree tree = node.tree(user, budget)) {
      return read(method, new Query(request.parameters()), tree);
    }
  }

  private Object read(String method, Query query, ReadableTree tree) {
    Journal journal = server.recorder().journal();
    return switch (method) {
      case "contention" -> new Recipes(tree, journal).locksWithWaiters();
      case "recipes" -> new Recipes(tree, journal).all(query);
      case "recipe" -> new Recipes(tree, journal).at(query);
      case "sessions" -> new Sessions(tree, node, reports).all(query);
      case "session" -> new Sessions(tree, node, reports).one(query.number("id", 0));
      case "watchers" -> new Sessions(tree, node, reports).watching(query.path());
      case "znode" -> new Znodes(tree).one(query.path());
      case "children" -> new Znodes(tree).children(query);
      case "search" -> new Znodes(tree).search(query);
      case "largest" -> new Znodes(tree).largest(query);
      case "changes" -> new Changes(tree, journal).all(query);
      case "change" -> new Changes(tree, journal).at(query);
      default -> throw new ApiException(404, "The console has no method " + method + ".");
    };
  }

  private Object post(String method, WebConsole.Request request, User user, Budget budget) {
    // A cross-site request with JSON needs a CORS preflight, which we never allow.
    if (!request.headers().getOrDefault("content-type", "").startsWith("application/json")) {
      throw new ApiException(415, "Expected the content type application/json.");
    }
    if (!user.mayEdit()) {
      throw new ApiException(403, "Editing needs the role operator (auth.operators).");
    }
    if (method.equals("editing")) {
      return edits.enable(user);
    }
    Edits.Edit edit = ConsoleJson.read(request.body(), Edits.Edit.class);
    try (ReadableTree tree = node.tree(user, budget)) {
      return switch (method) {
        case "preview" -> edits.preview(edit, tree);
        case "edit" -> edits.apply(edit, tree, user);
        default -> throw new ApiException(404, "The console has no method " + method + ".");
      };
    }
  }
}
