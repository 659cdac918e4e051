package io.quorate.server.console;

import io.quorate.data.Identity;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.server.QuorateServer;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.audit.Journal;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.UserRole;
import io.quorate.server.http.HttpApi;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Checks the role of the user, and calls the method that a request names. Thread-safe. */
final class Api {
  private final QuorateServer server;
  private final LocalNode node;
  private final ServerSurvey reports;
  private final Edits edits;
  private final HttpApi http;
  private final SignIns signIns;

  /** What a browser learns before it signs in. */
  record Me(int server, List<String> identities, boolean mayView, boolean mayEdit) {}

  Api(QuorateServer server, LocalNode node, ServerSurvey reports, HttpApi http) {
    this.server = server;
    this.node = node;
    this.reports = reports;
    signIns = new SignIns(server);
    this.http = http;
    edits = new Edits(server, http);
  }

  /** Returns the data of the response, or throws an {@link HttpProblem}. */
  Object call(String method, WebConsole.Request request, Budget budget) {
    User user = signIns.userOf(request);
    budget.checkTime(); // the request may have waited for a thread
    if (method.equals("me")) {
      List<String> names = user.verified().stream().map(Identity::text).toList();
      return new Me(server.id(), names, mayView(user), mayEdit(user));
    }
    if (request.method().equals("POST") && method.equals("sign-in")) {
      return signIns.begin(request);
    }
    if (request.method().equals("POST") && method.equals("sign-out")) {
      return signIns.end(request);
    }
    if (!mayView(user)) {
      throw user.lacks(UserRole.VIEWER);
    }
    if (request.method().equals("POST")) {
      return post(method, request, user, budget);
    }
    if (method.equals("overview")) {
      return Overview.of(server.id(), reports.ofServers());
    }
    Query query = new Query(request.parameters());
    if (method.equals("releases")) {
      return new ConfigReleases(http, node, user, budget).all(query.root());
    }
    if (method.equals("release")) {
      return new ConfigReleases(http, node, user, budget)
          .one(query.root(), query.number("number", 0));
    }
    if (method.equals("rollout")) {
      return rollout(query, user, budget);
    }
    try (ReadableTree tree = node.tree(user, budget)) {
      return read(method, query, tree);
    }
  }

  /** The driver knows more than the tree: it has results, and rollouts that asked nobody. */
  private RolloutStatus rollout(Query query, User user, Budget budget) {
    try {
      return new ConfigReleases(http, node, user, budget).started(query.text("id"));
    } catch (HttpProblem problem) {
      if (problem.code() != HttpProblem.Code.NOT_FOUND) {
        throw problem;
      }
    }
    try (ReadableTree tree = node.tree(user, budget)) {
      return new ConfigFleet(tree).rollout(query.root(), query.text("id"));
    }
  }

  static boolean needsQuorum(String method) {
    return Set.of("releases", "release", "review", "publish", "repair", "order").contains(method);
  }

  private Object read(String method, Query query, ReadableTree tree) {
    Journal journal = server.recorder().journal();
    return switch (method) {
      case "summary" -> Summary.of(tree, query);
      case "applications" -> new Applications(tree, journal, query).all(query);
      case "application" -> new Applications(tree, journal, query).one(query);
      case "comparison" ->
          new ConfigValues(tree).compare(query.root(), ConfigValues.valid(query.text("with")));
      case "recipes" -> new Recipes(tree, journal).all(query);
      case "recipe" -> new Recipes(tree, journal).at(query);
      case "failures" -> JobFailures.read(tree, query.path());
      case "letter" -> new QueuePages(tree).deadLetter(query);
      case "configuration" -> new ConfigValues(tree).all(query.root());
      case "value" -> new ConfigValues(tree).one(query.path());
      case "sources" -> new ConfigValues(tree).sources(query);
      case "processes" -> new ConfigFleet(tree).processes(query);
      case "rollouts" -> new ConfigFleet(tree).rollouts(query.root());
      case "proposed" ->
          ConfigReleases.describe(
              new ConfigFleet(tree).proposed(query.root(), query.text("id")), tree.budget());
      case "sessions" -> new Sessions(tree, node, reports).all(query);
      case "session" -> new Sessions(tree, node, reports).one(query.number("id", 0));
      case "znode" -> new TreeBrowser(tree).one(query.path());
      case "children" ->
          new TreeBrowser(tree).children(query.path(), query.text("prefix"), query.text("after"));
      case "search" -> Search.of(tree, query);

      case "changes" -> new Changes(tree, journal).all(query);
      case "change" -> new Changes(tree, journal).at(query);
      default ->
          throw HttpProblem.Code.NO_SUCH_ENDPOINT.because(
              "The console has no method " + method + ".");
    };
  }

  /** Passes a change on to the HTTP API, or throws an {@link HttpProblem}. */
  CompletableFuture<Response> edit(String method, WebConsole.Request request, Budget budget) {
    User user = signIns.userOf(request);
    requireEditor(request, user);
    budget.checkTime();
    try (ReadableTree tree = node.tree(user, budget)) {
      return edits.forward(method, request, tree);
    }
  }

  private boolean mayView(User user) {
    return user.role().includes(UserRole.VIEWER)
        && !server.config().auth().lacksIdentity(user.identities());
  }

  private boolean mayEdit(User user) {
    AuthConfig auth = server.config().auth();
    return mayView(user)
        && (user.role().includes(UserRole.OPERATOR) || auth.trustsLocally(user.identities()));
  }

  private void requireEditor(WebConsole.Request request, User user) {
    // A cross-site request with JSON needs a CORS preflight, which we never allow.
    if (!request.headers().getOrDefault("content-type", "").startsWith("application/json")) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected the content type application/json.");
    }
    if (!mayEdit(user)) {
      throw user.lacks(UserRole.OPERATOR);
    }
  }

  private Object post(String method, WebConsole.Request request, User user, Budget budget) {
    requireEditor(request, user);
    if (method.equals("editing")) {
      return edits.enable(user);
    }
    if (method.equals("review") || method.equals("publish")) {
      ConfigReleases releases = new ConfigReleases(http, node, user, budget);
      var proposal = ConsoleJson.parse(request.body(), ConfigReleases.Proposal.class);
      if (method.equals("review")) {
        return releases.review(proposal);
      }
      edits.requirePermit(request, user);
      return releases.publish(proposal);
    }
    if (method.equals("repair")) {
      edits.requirePermit(request, user);
      return ConsoleJson.parse(request.body(), QueueEdit.class).apply(http, user);
    }
    if (method.equals("order")) {
      edits.requirePermit(request, user);
      return ConsoleJson.parse(request.body(), JobEdit.class).apply(http, user);
    }
    Supplier<Edits.Edit> edit = () -> ConsoleJson.parse(request.body(), Edits.Edit.class);
    try (ReadableTree tree = node.tree(user, budget)) {
      return switch (method) {
        case "preview" -> edits.preview(edit.get(), tree);
        case "check" -> new ConfigValues(tree).errorsIn(edit.get());
        case "difference" -> new ConfigValues(tree).differenceTo(edit.get());
        default ->
            throw HttpProblem.Code.NO_SUCH_ENDPOINT.because(
                "The console has no method " + method + ".");
      };
    }
  }
}
