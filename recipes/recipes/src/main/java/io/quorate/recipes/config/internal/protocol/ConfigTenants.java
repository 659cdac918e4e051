package io.quorate.recipes.config.internal.protocol;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.BadArgumentsException;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.internal.async.Futures;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps the documents of tenants private, although they lie in the shared folder {@code /config}.
 *
 * <p>The folder of a tenant has a marker, whose children name its profiles. The tenant {@code
 * billing} owns {@code billing.yml} and {@code billing,prod/}. It owns {@code billing-prod.yml} if
 * it has that profile. Until it has any, the owner of such a name is unknown.
 *
 * @param profiles by the names of the tenants that matter
 * @param unreadable the folders that this client may not read, which can be those of tenants
 */
public record ConfigTenants(Map<String, Set<String>> profiles, Set<String> unreadable) {
  /** A new folder would inherit the readers of its parent, so the marker also keeps the folder. */
  public static final String MARKER = ".tenant";

  /** Also the formats that only other frameworks than Spring read. */
  private static final Pattern DOCUMENT =
      Pattern.compile("(?is)(.*)\\.(ya?ml|properties|json|toml|xml|ini|conf|cfg|env|txt)");

  /**
   * The tenant to which a child of the root belongs.
   *
   * @param isCertain false if it may as well belong to another application
   */
  public record Owner(String tenant, boolean isCertain) {}

  /** Reads the tenants that can own some children of a root. */
  public static CompletableFuture<ConfigTenants> read(
      QuorateClient client, String root, Collection<String> children) {
    ConfigTenants all = new ConfigTenants(new ConcurrentHashMap<>(), ConcurrentHashMap.newKeySet());
    return Futures.all(
            children.stream()
                .flatMap(child -> candidatesFor(child).stream())
                .distinct()
                .map(name -> all.readOne(client, root, name))
                .toList())
        .thenApply(done -> all);
  }

  private CompletableFuture<Boolean> readOne(QuorateClient client, String root, String name) {
    CompletableFuture<Boolean> found =
        client
            .childrenAsync(root + "/" + name + "/" + MARKER)
            .thenApply(it -> profiles.put(name, Set.copyOf(it.names())) == null);
    return Futures.recover(
        NoAuthException.class,
        Futures.orIfGone(found, false),
        () -> completedFuture(unreadable.add(name)));
  }

  /** Returns the applications that could read a child of the root, the longest name first. */
  private static List<String> candidatesFor(String child) {
    if (child.contains(",")) {
      return child.startsWith(",") ? List.of() : List.of(child.substring(0, child.indexOf(',')));
    }
    return Stream.iterate(
            stemOf(child),
            name -> !name.isEmpty(),
            name -> name.substring(0, Math.max(0, name.lastIndexOf('-'))))
        .filter(name -> !ConfigZnodes.isSkipped(name))
        .toList();
  }

  private static String stemOf(String child) {
    Matcher document = DOCUMENT.matcher(child);
    return document.matches() ? document.group(1) : "";
  }

  /** Returns empty for a child of the root that is for all readers, and for a tenant's folder. */
  public Optional<Owner> ownerOf(String child) {
    List<String> names = candidatesFor(child);
    Optional<Owner> doubtful = Optional.empty();
    for (String name : names) {
      Set<String> declared = profiles.get(name);
      String longest = names.get(0);
      if (declared != null
          && (name.equals(longest) || declared.contains(longest.substring(name.length() + 1)))) {
        return Optional.of(new Owner(name, true));
      }
      if (doubtful.isEmpty() && (unreadable.contains(name) || Set.of().equals(declared))) {
        doubtful = Optional.of(new Owner(name, false));
      }
    }
    return doubtful;
  }

  /** Returns the sentences for a document whose owner is unknown. */
  public static String doubt(String path, String tenant) {
    return ("%s can be a profile of the tenant %s, or belong to another application. Run 'quorate"
            + " tenant add %2$s' with all its profiles, as in --profiles prod,staging, or add that"
            + " application as a tenant.")
        .formatted(path, tenant);
  }

  /**
   * Checks the paths that are about to get data.
   *
   * @return the access control list for each missing child of a root that must be private. The
   *     future fails if a document would stay shared
   */
  public static CompletableFuture<Map<String, List<Acl>>> check(
      QuorateClient client, Collection<String> paths) {
    Map<String, List<Acl>> missing = new ConcurrentHashMap<>();
    return Futures.all(
            paths.stream()
                .flatMap(path -> childOfRoot(path).stream())
                .distinct()
                .map(child -> check(client, child, missing))
                .toList())
        .thenApply(done -> missing);
  }

  private static Optional<String> childOfRoot(String path) {
    String root = ConfigZnodes.DEFAULT_ROOT + "/";
    int start = path.indexOf(root);
    return start < 0 || !ZnodePath.isValid(path)
        ? Optional.empty()
        : Optional.of(path.substring(0, (path + "/").indexOf('/', start + root.length())));
  }

  private static CompletableFuture<Boolean> check(
      QuorateClient client, String path, Map<String, List<Acl>> missing) {
    String name = ZnodePath.name(path);
    return read(client, ZnodePath.parent(path), List.of(name))
        .thenCompose(
            tenants ->
                tenants
                    .ownerOf(name)
                    .map(owner -> tenants.check(client, path, owner, missing))
                    .orElse(completedFuture(true)));
  }

  private CompletableFuture<Boolean> check(
      QuorateClient client, String path, Owner owner, Map<String, List<Acl>> missing) {
    String root = ZnodePath.parent(path);
    String folder = ZnodePath.child(root, owner.tenant());
    Supplier<CompletableFuture<Boolean>> ifMissing =
        () -> {
          if (owner.isCertain()) {
            return client.getAclAsync(folder).thenApply(it -> missing.put(path, it.acl()) == null);
          }
          // A writer that may read nothing here has no reason to suspect a tenant.
          return (unreadable.contains(owner.tenant())
                  ? isShared(client, root)
                  : completedFuture(true))
              .thenApply(wouldLeak -> refuseIf(wouldLeak, path, owner));
        };
    return Futures.recover(
        NoNodeException.class,
        isShared(client, path).thenApply(leaks -> refuseIf(leaks, path, owner)),
        () -> Futures.orIfGone(ifMissing.get(), true));
  }

  private boolean refuseIf(boolean leaks, String path, Owner owner) {
    if (leaks) {
      throw new BadArgumentsException(explain(path, owner) + " Nothing was stored.", path, 0);
    }
    return true;
  }

  private String explain(String path, Owner owner) {
    if (owner.isCertain()) {
      return "%s belongs to the tenant %s, but all clients can read it. Run 'quorate tenant add %2$s' again."
          .formatted(path, owner.tenant());
    }
    return unreadable.contains(owner.tenant())
        ? "%s can belong to the tenant %s, whose folder this login may not read. Let it read that folder."
            .formatted(path, owner.tenant())
        : doubt(path, owner.tenant());
  }

  private static CompletableFuture<Boolean> isShared(QuorateClient client, String path) {
    return Futures.orIf(
        NoAuthException.class,
        client
            .getAclAsync(path)
            .thenApply(
                found ->
                    found.acl().stream()
                        .anyMatch(
                            it -> it.identity().equals(Identity.ANYONE) && it.allows(Acl.READ))),
        false);
  }

  /**
   * Creates the missing znodes of {@link #check} without data, unless another client was faster.
   */
  public static CompletableFuture<?> reserve(QuorateClient client, Map<String, List<Acl>> missing) {
    return Futures.all(
        missing.entrySet().stream()
            .map(
                it ->
                    Futures.orIf(
                        NodeExistsException.class,
                        client
                            .createAsync(
                                it.getKey(), null, CreateOptions.DEFAULT.withAcl(it.getValue()))
                            .thenApply(created -> true),
                        false))
            .toList());
  }

  /** Checks the write of one path, and returns the options with which it must be created. */
  public static CompletableFuture<CreateOptions> optionsFor(
      QuorateClient client, String path, CreateOptions options) {
    return check(client, options.acl().isEmpty() ? List.of(path) : List.of())
        .thenCompose(
            missing -> {
              List<Acl> own = missing.get(path);
              return own != null
                  ? completedFuture(options.withAcl(own))
                  : reserve(client, missing).thenApply(done -> options);
            });
  }

  /** Returns the sentences for each document of a tenant that all clients can read. */
  public static CompletableFuture<List<String>> stillShared(QuorateClient client, String root) {
    return Futures.orIf(NoAuthException.class, Futures.names(client.childrenAsync(root)), List.of())
        .thenCompose(
            children -> {
              Set<String> folders = Set.copyOf(children);
              List<String> suspects =
                  children.stream()
                      .filter(child -> candidatesFor(child).stream().anyMatch(folders::contains))
                      .toList();
              return read(client, root, suspects)
                  .thenCompose(
                      tenants ->
                          Futures.all(
                              suspects.stream()
                                  .map(it -> tenants.leakOf(client, ZnodePath.child(root, it)))
                                  .toList()));
            })
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private CompletableFuture<Optional<String>> leakOf(QuorateClient client, String path) {
    Optional<String> sentences =
        ownerOf(ZnodePath.name(path)).map(owner -> "Shared: " + explain(path, owner));
    return sentences.isEmpty()
        ? completedFuture(sentences)
        : Futures.orIfGone(isShared(client, path), false)
            .thenApply(leaks -> sentences.filter(any -> leaks));
  }
}
