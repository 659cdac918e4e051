package io.quorate.recipes.config;

import io.quorate.client.Children;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.ZnodeAcl;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Parents;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Keeps the history of a configuration as protected as its znode. The folder has the access control
 * list of that znode, and the entries inherit it. Each write brings the folder up to date first.
 *
 * @param config the path of the configuration
 * @param path the path of the folder
 */
record HistoryFolder(QuorateClient client, String config, String path) {
  /**
   * Whether a write of the configuration can have made an entry. If not, another client has put it
   * there or changed it, for example while the folder was still open.
   */
  static boolean isGenuine(ZnodeStat entry, ZnodeStat config) {
    return entry.version() == 0 && entry.czxid() <= config.mzxid();
  }

  /**
   * Creates the folder if it is missing, and gives it and its entries the right list. Fails with
   * {@link NoAuthException} if the folder allows too much and this client cannot change that.
   */
  CompletableFuture<Boolean> protect() {
    CompletableFuture<List<Acl>> present = aclOf(path);
    return aclOf(config)
        .thenCompose(
            acl ->
                acl.isEmpty() ? done() : present.thenCompose(now -> protect(now, forFolder(acl))));
  }

  /** Returns an empty list if the znode does not exist. */
  private CompletableFuture<List<Acl>> aclOf(String znode) {
    return Futures.orIfGone(client.getAclAsync(znode).thenApply(ZnodeAcl::acl), List.of());
  }

  private CompletableFuture<Boolean> protect(List<Acl> present, List<Acl> wanted) {
    // Without ADMIN, a client does not see the hashes of passwords and cannot copy them.
    boolean canCopy = wanted.stream().map(Acl::identity).noneMatch(HistoryFolder::isMasked);
    if (present.isEmpty()) {
      CreateOptions container = CreateOptions.of(CreateMode.CONTAINER);
      CreateOptions options = canCopy ? container.withAcl(wanted) : container;
      return Parents.write(
              client, path, () -> client.createAsync(path, null, options.withParents()))
          .thenCompose(created -> canCopy ? done() : protect());
    }
    boolean isSafe = covers(wanted, present);
    if (isSafe && (!canCopy || covers(present, wanted))) {
      return done();
    }
    CompletableFuture<Boolean> changed =
        canCopy ? replaceLists(wanted) : CompletableFuture.completedFuture(false);
    return changed.thenCompose(
        ok ->
            ok || isSafe
                ? done()
                : CompletableFuture.failedFuture(
                    new NoAuthException(
                        ("The history %s allows more than its configuration %s, and this client"
                                + " cannot change that. Write the configuration once with the"
                                + " permission ADMIN on both.")
                            .formatted(path, config),
                        path,
                        0)));
  }

  /** The folder comes last, so that the next write repeats an interrupted change. */
  private CompletableFuture<Boolean> replaceLists(List<Acl> acl) {
    return client
        .childrenAsync(path)
        .thenApply(Children::names)
        .thenCompose(
            names ->
                Futures.all(
                    names.stream().map(name -> trySet(ZnodePath.child(path, name), acl)).toList()))
        .thenCompose(entries -> trySet(path, acl));
  }

  private CompletableFuture<Boolean> trySet(String znode, List<Acl> acl) {
    return falseIfDenied(
        Futures.orIfGone(client.setAclAsync(znode, acl).thenApply(stat -> true), true));
  }

  /** Returns the entries that other clients have added since the configuration was written. */
  CompletableFuture<List<String>> foreign(Children entries, ZnodeStat written) {
    if (entries.stat().pzxid() <= written.mzxid()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<CompletableFuture<Boolean>> checks = new ArrayList<>();
    for (String name : entries.names()) {
      checks.add(
          falseIfDenied(
              client
                  .existsAsync(ZnodePath.child(path, name))
                  .thenApply(stat -> stat.isEmpty() || isGenuine(stat.get(), written))));
    }
    return Futures.all(checks)
        .thenApply(
            genuine ->
                IntStream.range(0, genuine.size())
                    .filter(i -> !genuine.get(i))
                    .mapToObj(entries.names()::get)
                    .toList());
  }

  private static CompletableFuture<Boolean> falseIfDenied(CompletableFuture<Boolean> answer) {
    return Futures.orIf(NoAuthException.class, answer, false);
  }

  /** Exactly the clients that may write the configuration may add and delete entries. */
  private static List<Acl> forFolder(List<Acl> acl) {
    int children = Acl.CREATE | Acl.DELETE;
    return acl.stream()
        .map(
            entry ->
                new Acl(
                    (entry.permissions() & ~children) | (entry.allows(Acl.WRITE) ? children : 0),
                    entry.identity()))
        .toList();
  }

  /** Whether the first list gives every permission that the second one gives. */
  private static boolean covers(List<Acl> wide, List<Acl> narrow) {
    for (Acl entry : narrow) {
      int granted = 0;
      for (Acl other : wide) {
        granted |= includes(other.identity(), entry.identity()) ? other.permissions() : 0;
      }
      if ((entry.permissions() & ~granted) != 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean includes(Identity wide, Identity narrow) {
    return wide.equals(Identity.ANYONE)
        || wide.equals(narrow)
        || wide.equals(narrow.masked())
        || wide.masked().equals(narrow);
  }

  private static boolean isMasked(Identity identity) {
    return identity.scheme().equals(Identity.DIGEST) && identity.equals(identity.masked());
  }

  private static CompletableFuture<Boolean> done() {
    return CompletableFuture.completedFuture(true);
  }
}
