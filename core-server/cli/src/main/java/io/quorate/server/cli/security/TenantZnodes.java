package io.quorate.server.cli.security;

import static io.quorate.server.cli.security.AclEdits.with;
import static io.quorate.server.cli.security.AclEdits.withoutAnyone;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.Op;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.access.Access;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.statemachine.QuotaLimits;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The three subtrees of a tenant: its own, its service and its configuration. See ADR 0026.
 *
 * <p>A repeated call completes one that was interrupted.
 *
 * @param client has no namespace, because the quotas are outside of it
 * @param namespace the path of the tenant's environment, or empty
 */
record TenantZnodes(QuorateClient client, String namespace, String name) {
  /** Every client may read these folders of a namespace, and only admins create their children. */
  static final List<String> SHARED = List.of(ConfigZnodes.DEFAULT_ROOT, ServiceZnodes.ROOT);

  /** Without ADMIN, an owner cannot let another application register under its name. */
  private static final int REGISTER = Acl.ALL & ~Acl.ADMIN;

  /** Spring reads the documents and the folder of this name in every application. */
  private static final String EVERY_APPLICATION = "application";

  /** Returns whether a name is free of any other meaning at all three places. */
  static boolean isValidName(String name) {
    String path = "/" + name;
    return ZnodePath.isValid(path)
        && !name.matches("|\\..*|.*[/,].*")
        && !name.equals(EVERY_APPLICATION)
        && ConfigLayout.documentName(name).isEmpty()
        && !SHARED.contains(path)
        && !List.of(SystemPaths.ROOT, SystemPaths.LIMITS, SystemPaths.USAGE).contains(path);
  }

  String path() {
    return namespace + "/" + name;
  }

  private String configRoot() {
    return namespace + ConfigZnodes.DEFAULT_ROOT;
  }

  private String marker() {
    return ZnodePath.child(config(), ConfigTenants.MARKER);
  }

  String service() {
    return ZnodePath.child(namespace + ServiceZnodes.ROOT, name);
  }

  String config() {
    return ZnodePath.child(configRoot(), name);
  }

  boolean exists() throws InterruptedException {
    return hasQuota(path()) && exists(path());
  }

  boolean hasQuota(String path) throws InterruptedException {
    return exists(SystemPaths.QUOTAS + path + SystemPaths.LIMITS);
  }

  private boolean exists(String path) throws InterruptedException {
    return client.exists(path).isPresent();
  }

  /**
   * Creates the tenant, or adds owners and readers to it.
   *
   * @param profiles are added to those that the tenant has
   * @param limits gets the limits of a subtree, and returns the new ones
   */
  void add(
      List<Identity> owners,
      List<Identity> readers,
      List<String> profiles,
      UnaryOperator<QuotaLimits> limits,
      Consumer<String> warnings)
      throws InterruptedException {
    boolean isNew = !exists();
    if (isNew && exists(path())) {
      throw refused(path() + " exists already and is not a tenant", "Choose another name");
    }
    List<String> documents = documents(profiles, true);
    // A container ends with its last instance, and the owner could not create it again.
    if (exists(service()) && client.getLifetime(service()).container()) {
      try {
        client.delete(service());
      } catch (NotEmptyException e) {
        throw refused(service() + " is a container with instances", "Stop them first");
      }
    }
    if (isNew && !children(service()).stream().allMatch(ZnodePath::isHidden)) {
      warnings.accept(
          "%s already has instances, which keep getting calls. Check them with quorate list."
              .formatted(service()));
    }
    createNamespace();
    for (String folder : SHARED) {
      share(namespace + folder, isNew, documents, warnings);
    }
    List<String> existing = new ArrayList<>(documents);
    existing.addAll(exists(config()) ? List.of(config()) : List.of());
    if (isNew && !existing.isEmpty()) {
      warnings.accept(
          "only the tenant and the clients in the ACL of %s keep their access to %s."
              .formatted(configRoot(), String.join(", ", existing)));
    }
    addConfig(grants(Acl.READ, owners), profiles, isNew);
    addService(grants(REGISTER, owners), isNew, limits);
    if (isNew) { // last, because it marks the other steps as complete
      create(
          path(),
          with(with(List.of(), grants(Acl.ALL, owners)), grants(Acl.READ, readers)),
          limits);
    } else {
      addToOwnSubtree(grants(Acl.ALL, owners), grants(Acl.READ, readers));
      limit(path(), limits);
    }
  }

  /** Creates the namespace and its ancestors. Each inherits the permissions of its parent. */
  private void createNamespace() throws InterruptedException {
    String at = "";
    for (String segment :
        namespace.isEmpty() ? new String[0] : namespace.substring(1).split("/", -1)) {
      at += "/" + segment;
      if (hasQuota(at)) {
        throw refused(at + " is a tenant or has a quota", "Choose another namespace");
      }
      if (!exists(at)) {
        client.create(at, null);
      }
    }
  }

  /** An existing folder can contain secrets, so its children get no new readers by accident. */
  private void share(
      String folder, boolean isNew, List<String> documents, Consumer<String> warnings)
      throws InterruptedException {
    if (!exists(folder)) {
      List<Acl> acl = with(client.getAcl(ZnodePath.parent(folder)).acl(), Acl.READ_ONLY);
      client.create(folder, null, CreateOptions.DEFAULT.withAcl(acl));
      return;
    }
    List<Acl> old = client.getAcl(folder).acl();
    if (!isNew || Access.allows(old, Acl.READ, List.of())) {
      return;
    }
    List<Acl> shared = with(old, Acl.READ_ONLY);
    List<String> closed = new ArrayList<>();
    for (String child : client.children(folder).names()) {
      String path = ZnodePath.child(folder, child);
      if (folder.equals(configRoot()) && isForEveryApplication(child)) {
        new AclEdits(client).subtree(path, acl -> acl.equals(old) ? shared : acl);
      } else if (!child.startsWith(".")
          && !path.equals(config())
          && !path.equals(service())
          && !documents.contains(path)) {
        closed.add(path);
      }
    }
    client.setAcl(folder, shared);
    warnings.accept("every client can now read " + folder + " and its new children.");
    if (!closed.isEmpty()) {
      warnings.accept(
          "%d existing children keep their readers, such as %s. Share one with quorate set-acl."
              .formatted(closed.size(), closed.get(0)));
    }
  }

  private static boolean isForEveryApplication(String child) {
    return child.split(",", 2)[0].equals(EVERY_APPLICATION)
        || (ConfigLayout.documentName(child) + "-").startsWith(EVERY_APPLICATION + "-");
  }

  private void addConfig(List<Acl> grants, List<String> profiles, boolean isNew)
      throws InterruptedException {
    List<Acl> inherited = client.getAcl(configRoot()).acl();
    // A client that has taken the name earlier loses it.
    UnaryOperator<List<Acl>> hide =
        acl ->
            with(
                withoutAnyone(isNew ? acl.stream().filter(inherited::contains).toList() : acl),
                grants);
    if (!exists(config())) {
      client.multi(
          Op.create(config(), null, CreateOptions.DEFAULT.withAcl(hide.apply(inherited))),
          Op.startHistory(config()));
    }
    // An admin can have shared single values in the folder since.
    boolean isPrivate = !isNew && exists(marker());
    new AclEdits(client).subtree(config(), isPrivate ? acl -> with(acl, grants) : hide);
    if (!isPrivate) {
      reserveDeletedValues();
    }

    // The marks come first, so that no writer adds a shared document behind the search.
    for (String mark :
        Stream.concat(Stream.of(marker()), profiles.stream().map(it -> marker() + "/" + it))
            .toList()) {
      if (!exists(mark)) {
        client.create(mark, null);
      }
    }
    List<Acl> own = withoutAnyone(client.getAcl(config()).acl());
    for (String path : documents(List.of(), false)) {
      // The history of a deleted document has the readers of the nearest znode.
      client.join(ConfigTenants.reserve(client, exists(path) ? Map.of() : Map.of(path, own)));
      new AclEdits(client).subtree(path, acl -> with(hide.apply(acl), own));
    }
  }

  /** Without a znode, a rollback would give a deleted value of the folder its old readers. */
  private void reserveDeletedValues() throws InterruptedException {
    for (String key : keysInHistory()) {
      String path = ZnodePath.pathOf(configRoot(), key);
      if (key.startsWith(name + "/") && !exists(path)) {
        client.create(path, null, CreateOptions.DEFAULT.withParents());
      }
    }
  }

  private SortedSet<String> keysInHistory() throws InterruptedException {
    SortedSet<String> keys = new TreeSet<>();
    if (exists(configRoot())) {
      new Releases(client, configRoot()).list().forEach(release -> keys.addAll(release.keys()));
    }
    return keys;
  }

  /** Returns the profiles that have been declared. */
  List<String> profiles() throws InterruptedException {
    return children(marker());
  }

  /**
   * Returns the tenant's documents beside its folder, also those that are only in the history.
   *
   * @param further profiles that are not stored yet
   * @param refusesDoubt whether to fail if the owner of a document is unknown
   */
  private List<String> documents(List<String> further, boolean refusesDoubt)
      throws InterruptedException {
    SortedSet<String> names = new TreeSet<>(children(configRoot()));
    keysInHistory().forEach(key -> names.add(key.split("/", 2)[0]));
    names.removeIf(child -> !child.startsWith(name));
    ConfigTenants tenants = client.join(ConfigTenants.read(client, configRoot(), names));
    tenants
        .profiles()
        .put(
            name, Stream.concat(profiles().stream(), further.stream()).collect(Collectors.toSet()));
    List<String> paths = new ArrayList<>();
    for (String child : names) {
      String path = ZnodePath.child(configRoot(), child);
      ConfigTenants.Owner owner =
          tenants.ownerOf(child).filter(it -> it.tenant().equals(name)).orElse(null);
      if (owner != null && owner.isCertain()) {
        paths.add(path);
      } else if (owner != null && refusesDoubt) {
        throw new CommandFailure(ConfigTenants.doubt(path, name) + " Nothing was changed.");
      }
    }
    return paths;
  }

  private void addService(List<Acl> grants, boolean isNew, UnaryOperator<QuotaLimits> limits)
      throws InterruptedException {
    List<Acl> fresh = with(Acl.READ_ONLY, grants);
    if (exists(service())) {
      // A client that has taken the name earlier loses it.
      new AclEdits(client).subtree(service(), acl -> isNew ? fresh : with(acl, grants));
      limit(service(), limits);
    } else {
      create(service(), fresh, limits);
    }
  }

  private void addToOwnSubtree(List<Acl> owners, List<Acl> readers) throws InterruptedException {
    // A known reader does not get back the znodes that an owner has hidden from it.
    List<Acl> top = client.getAcl(path()).acl();
    List<Acl> added = readers.stream().filter(it -> !with(top, List.of(it)).equals(top)).toList();
    UnaryOperator<List<Acl>> edit = acl -> with(with(acl, owners), added);
    if (!added.isEmpty()) {
      // A reader must not count as known before it has the existing znodes.
      new AclEdits(client).descendants(path(), edit);
    }
    new AclEdits(client).subtree(path(), edit);
  }

  private static List<Acl> grants(int permissions, List<Identity> identities) {
    return identities.stream().map(identity -> new Acl(permissions, identity)).toList();
  }

  private void create(String path, List<Acl> acl, UnaryOperator<QuotaLimits> limits)
      throws InterruptedException {
    List<Op> ops = quotaChanges(path, limits.apply(limitsOf(path)));
    ops.add(Op.create(path, null, CreateOptions.DEFAULT.withAcl(acl)));
    client.multi(ops);
  }

  private void limit(String path, UnaryOperator<QuotaLimits> limits) throws InterruptedException {
    QuotaLimits old = limitsOf(path);
    QuotaLimits wanted = limits.apply(old);
    if (!wanted.equals(old)) {
      client.multi(quotaChanges(path, wanted));
    }
  }

  /** Returns the operations for one transaction, so that a refused change leaves no znodes. */
  private List<Op> quotaChanges(String path, QuotaLimits limits) throws InterruptedException {
    String quota = SystemPaths.QUOTAS + path;
    List<Op> ops = new ArrayList<>();
    for (String at = quota; client.exists(at).isEmpty(); at = ZnodePath.parent(at)) {
      ops.add(0, Op.create(at, null));
    }
    if (client.exists(quota + SystemPaths.USAGE).isEmpty()) {
      ops.add(Op.create(quota + SystemPaths.USAGE, "count=0,bytes=0".getBytes(US_ASCII)));
    }
    boolean isNew = client.exists(quota + SystemPaths.LIMITS).isEmpty();
    byte[] text = limits.encode();
    ops.add(
        isNew
            ? Op.create(quota + SystemPaths.LIMITS, text)
            : Op.set(quota + SystemPaths.LIMITS, text));
    return ops;
  }

  QuotaLimits limitsOf(String path) throws InterruptedException {
    return readQuota(SystemPaths.QUOTAS + path + SystemPaths.LIMITS);
  }

  QuotaLimits usageOf(String path) throws InterruptedException {
    return readQuota(SystemPaths.QUOTAS + path + SystemPaths.USAGE);
  }

  private QuotaLimits readQuota(String znode) throws InterruptedException {
    try {
      return QuotaLimits.parse(client.get(znode).data());
    } catch (NoNodeException | NoAuthException e) { // the usage needs READ on the subtree
      return QuotaLimits.parse(null);
    }
  }

  /** Deletes the tenant and its service. Its configuration stays, without its readers. */
  void remove(boolean recursive) throws InterruptedException {
    List<String> subtrees = List.of(service(), path());
    for (String path : subtrees) {
      if (!recursive && !children(path).stream().allMatch(ZnodePath::isHidden)) {
        throw refused(path + " has data", "Use --recursive to delete it");
      }
      new Subtree(client, path).requireNoHolder();
    }
    for (String path : subtrees) {
      delete(path, recursive);
    }
    removeConfig();
    // The quotas go last: they limit the owners until the end, and let a second attempt continue.
    for (String path : subtrees) {
      if (exists(SystemPaths.QUOTAS + path)) {
        new Subtree(client, SystemPaths.QUOTAS + path).delete();
      }
    }
    for (String at = ZnodePath.parent(service());
        !at.equals(ZnodePath.ROOT);
        at = ZnodePath.parent(at)) {
      deleteIfEmpty(SystemPaths.QUOTAS + at);
    }
  }

  private void delete(String path, boolean recursive) throws InterruptedException {
    try {
      if (recursive) {
        client.setAcl(path, Acl.CLOSED); // running applications must not create their znodes again
        deletePolicies(path);
        new Subtree(client, path).delete();
      } else {
        client.delete(path);
      }
    } catch (NoNodeException e) {
      // An earlier attempt has deleted it.
    }
    deletePolicies(path);
  }

  private void deletePolicies(String root) throws InterruptedException {
    for (String policy : new Subtree(client, root).attachments(Protection.ALL)) {
      client.delete(policy);
    }
  }

  private void removeConfig() throws InterruptedException {
    List<String> paths = new ArrayList<>(documents(List.of(), false));
    paths.add(config());
    for (String path : exists(configRoot()) ? paths : List.<String>of()) {
      List<Acl> inherited = client.getAcl(configRoot()).acl();
      new AclEdits(client)
          .subtree(path, acl -> withoutAnyone(acl.stream().filter(inherited::contains).toList()));
    }
    for (String profile : profiles()) {
      deleteIfEmpty(marker() + "/" + profile);
    }
    deleteIfEmpty(marker());
    deleteIfEmpty(config());
  }

  private void deleteIfEmpty(String path) throws InterruptedException {
    try {
      if (client.get(path).data() == null) {
        client.delete(path);
      }
    } catch (NoNodeException | NotEmptyException | ProtectedException e) {
      // It is gone, still in use, or kept by a policy.
    }
  }

  private List<String> children(String path) throws InterruptedException {
    return client.join(Futures.names(client.childrenAsync(path)));
  }

  private static CommandFailure refused(String reason, String remedy) {
    return new CommandFailure(reason + ", and nothing was changed. " + remedy);
  }
}
