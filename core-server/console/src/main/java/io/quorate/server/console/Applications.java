package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.audit.Journal;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Groups the sessions into processes, and those into applications. Used for one request.
 *
 * <p>The application of a session is the one that it reports with its configuration, or that its
 * name has before " on ", or else its service. The sessions of an application that have the same
 * name are one process.
 */
final class Applications {
  private static final int LIST_MAX = 200;
  private static final String CALLS = "calls";
  private static final Pattern DEFAULT_NAME = Pattern.compile("\\S+ pid \\d+");

  private final ReadableTree tree;
  private final Recipes recipes;

  private final Map<Long, Member> sessions = new TreeMap<>();
  private final List<String> services = new ArrayList<>();
  private final Set<String> gaps = new LinkedHashSet<>();
  private final List<String> jobs = new ArrayList<>();

  /**
   * @param role for example "holds" or "leads"
   */
  record Role(RecipeKind kind, String path, String role) {}

  /** The small part of a {@link ReaderStatus}. */
  record Reader(
      String path,
      String application,
      String identity,
      long release,
      ReaderStatus.State state,
      String reason) {}

  /**
   * @param session one of its sessions
   */
  record Member(String name, String session, List<Reader> readers, Set<Role> roles) {
    String key() {
      return name.isEmpty() ? session : name;
    }

    Member plus(Member other) {
      readers.addAll(other.readers);
      roles.addAll(other.roles);
      return this;
    }

    String application() {
      return Stream.of(
              readers.stream().map(Reader::application),
              Stream.of(name.contains(" on ") ? name.substring(0, name.indexOf(" on ")) : ""),
              paths(RecipeKind.SERVICE).map(ZnodePath::name),
              Stream.of(DEFAULT_NAME.matcher(name).matches() ? "" : name))
          .flatMap(names -> names)
          .filter(it -> !it.isEmpty())
          .findFirst()
          .orElse("");
    }

    Stream<String> paths(RecipeKind kind) {
      return roles.stream()
          .filter(it -> it.kind() == kind && !it.role().equals(CALLS))
          .map(Role::path);
    }
  }

  /**
   * @param name empty for the processes that name no application
   */
  record Row(String name, int processes, List<String> paths) {}

  record Listing(List<Row> applications, Set<String> gaps) {}

  record Detail(
      String name,
      List<Member> processes,
      List<Recipes.Service> services,
      List<JobStatus> jobs,
      Set<String> gaps) {}

  Applications(ReadableTree tree, Journal journal, Query query) {
    this.tree = tree;
    // The search can use up its budget for other applications.
    recipes = new Recipes(new ReadableTree(tree.state(), tree.user(), new Budget()), journal);
    if (query.environment().equals(ZnodePath.ROOT)) {
      tree.state().sessions().all().forEach(session -> processOf(session.id()));
    }
    try {
      gaps.addAll(new RecipeFinder(tree).find(query::isInEnvironment, this::visit));
      for (String root : new ConfigFleet(tree).subtreesIn(Topics.READERS)) {
        new Fleet(tree)
            .readers(root).stream()
                .filter(it -> query.isInEnvironment(it.path()))
                .forEach(this::add);
      }
    } catch (HttpProblem e) {
      gaps.add("The search ended early, because the tree is too large or too busy.");
    }
  }

  private void add(ReaderStatus it) {
    Reader reader =
        new Reader(
            it.path(),
            Value.shortened(it.application()),
            it.identity(),
            it.release(),
            it.state(),
            Value.shortened(it.reason()));
    processOf(Long.decode(it.sessionId()))
        .filter(process -> hasRoom(process.readers()))
        .ifPresent(process -> process.readers().add(reader));
  }

  private Optional<Member> processOf(long session) {
    SessionInfo info = tree.session(session);
    if (info != null && !sessions.containsKey(session)) {
      sessions.put(
          session,
          new Member(
              info.clientName(), Zxid.format(session), new ArrayList<>(), new LinkedHashSet<>()));
    }
    return Optional.ofNullable(sessions.get(session));
  }

  private void visit(RecipeKind kind, String path) {
    switch (kind) {
      case LOCK, ELECTION -> {
        for (LockRequest request : Recipes.describe(tree, path)) {
          boolean leads = request.kind().equals(LockRequest.LEADERSHIP);
          String role =
              request.granted()
                  ? (leads ? "leads" : "holds")
                  : (leads ? "is a candidate in" : "waits for");
          add(request.client().sessionId(), new Role(kind, path, role));
        }
        SickCandidate.read(tree, path)
            .forEach(
                it ->
                    add(
                        Long.decode(it.session()),
                        new Role(kind, path, "is unhealthy (" + it.reason() + ") in")));
      }
      case SERVICE -> {
        services.add(path);
        addOwners(new Role(kind, path, "is an instance of"));
        Callers.read(tree, path, LIST_MAX)
            .forEach(it -> add(it.sessionId(), new Role(kind, path, CALLS)));
      }
      case JOB -> {
        jobs.add(path);
        addOwners(new Role(kind, path, "runs"));
      }
      case QUEUE ->
          new QueueReader(tree, path)
              .consumers(LIST_MAX)
              .forEach(it -> add(it.sessionId(), new Role(kind, path, "consumes")));
      case PARTITIONER -> addOwners(new Role(kind, path, "is a member of"));
      case CONFIG -> {}
    }
  }

  private void addOwners(Role role) {
    for (String name : tree.children(role.path())) {
      FoundZnode child = tree.at(ZnodePath.child(role.path(), name));
      add(child == null ? 0 : child.owner(), role);
    }
  }

  private void add(long session, Role role) {
    processOf(session)
        .filter(
            it ->
                role.kind() == RecipeKind.SERVICE
                    || role.kind() == RecipeKind.JOB
                    || hasRoom(it.roles()))
        .ifPresent(it -> it.roles().add(role));
  }

  /** Returns the applications whose name contains {@code q}. */
  Listing all(Query query) {
    Map<String, List<Member>> byName = byApplication();
    // After a crash, only its service remains.
    Set<String> served = ownPaths(sessions.values()).collect(Collectors.toSet());
    services.stream()
        .filter(path -> !served.contains(path))
        .forEach(path -> byName.putIfAbsent(ZnodePath.name(path), List.of()));
    List<Row> rows = new ArrayList<>();
    for (String name : first(byName.keySet().stream().filter(it -> query.matches("q", it)))) {
      List<Member> own = merged(byName.getOrDefault(name, List.of()));
      rows.add(new Row(name, own.size(), first(pathsOf(name, own).stream())));
    }
    return new Listing(rows, gaps);
  }

  private Map<String, List<Member>> byApplication() {
    return sessions.values().stream()
        .collect(Collectors.groupingBy(Member::application, TreeMap::new, Collectors.toList()));
  }

  private static List<Member> merged(List<Member> sessions) {
    Map<String, Member> processes = new TreeMap<>();
    sessions.forEach(it -> processes.merge(it.key(), it, Member::plus));
    return List.copyOf(processes.values());
  }

  /** Returns the services and the jobs of some processes, and the services with a name. */
  private Set<String> pathsOf(String name, List<Member> processes) {
    return Stream.concat(
            ownPaths(processes), services.stream().filter(it -> it.endsWith("/" + name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<String> ownPaths(Collection<Member> processes) {
    return processes.stream()
        .flatMap(it -> Stream.concat(it.paths(RecipeKind.SERVICE), it.paths(RecipeKind.JOB)))
        .distinct();
  }

  /** Returns the application {@code name}, or only the process with the session {@code id}. */
  Detail one(Query query) {
    Optional<Member> only = processOf(query.number("id", 0));
    String name = only.map(Member::application).orElse(query.text("name"));
    boolean isWhole = query.text("id").isEmpty();
    List<Member> own =
        first(
            merged(byApplication().getOrDefault(name, List.of())).stream()
                .filter(
                    it -> isWhole || only.filter(one -> one.key().equals(it.key())).isPresent()));
    Set<String> paths = pathsOf(isWhole ? name : "", own);
    return new Detail(
        name,
        own,
        first(services.stream().filter(paths::contains).sorted().map(recipes::service)),
        first(
            jobs.stream()
                .flatMap(path -> JobZnodes.statusAt(recipes.tree(), path).stream())
                .filter(
                    job ->
                        paths.contains(job.path())
                            || (isWhole
                                && job.state().history().stream()
                                    .anyMatch(run -> run.runner().startsWith(name + " on "))))),
        gaps);
  }

  private <T> List<T> first(Stream<T> all) {
    List<T> list = new ArrayList<>();
    all.takeWhile(it -> hasRoom(list)).forEachOrdered(list::add);
    return list;
  }

  private boolean hasRoom(Collection<?> list) {
    if (list.size() >= LIST_MAX) {
      gaps.add("A list ends after %d entries.".formatted(LIST_MAX));
    }
    return list.size() < LIST_MAX;
  }
}
