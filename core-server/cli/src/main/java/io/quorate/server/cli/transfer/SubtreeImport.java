package io.quorate.server.cli.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.Access;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.znode.RequestWindow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the lines of an export into a running ensemble. Nothing is written until all lines are
 * parsed and compared with the existing znodes.
 */
final class SubtreeImport {
  private static final int CONFLICTS_SHOWN = 10;

  /** An expiry is sent as a duration, so it arrives shifted by the difference of the clocks. */
  private static final long EXPIRY_TOLERANCE_MILLIS = 60_000;

  private static final Pattern SEQUENTIAL = Pattern.compile(".*[0-9]{10}");

  private final String root;
  private final String source;
  private final Map<String, Target> targets = new LinkedHashMap<>();
  private final RequestWindow window = new RequestWindow();

  /** A line of the input, and the writes that it needs. */
  private static final class Target {
    final int line;
    final String path;
    final ZnodeContent content;

    /** The line of the parent; null if the input has none. */
    @Nullable Target parent;

    /** The final list; empty if the servers choose it. */
    List<Acl> acl;

    /** The permissions on this znode that the rest of the import needs. */
    int needed;

    boolean needsCreate = true;
    boolean needsData;
    boolean needsAcl;
    boolean needsExpiry;

    Target(int line, String path, ZnodeContent content) {
      this.line = line;
      this.path = path;
      this.content = content;
      acl = content.acl();
      needsExpiry = content.lifetime().expiresAtMillis() != 0;
      needed = needsExpiry ? Acl.WRITE : 0;
    }

    boolean differs() {
      return !needsCreate && (needsData || needsAcl || needsExpiry);
    }
  }

  /**
   * Reads all lines into memory.
   *
   * @param root the path that {@code /} in the input stands for
   * @param source the name of the input in messages
   * @throws CommandFailure if a line is invalid
   */
  SubtreeImport(String root, InputStream input, String source) throws IOException {
    this.root = root;
    this.source = source;
    // This charset keeps the bytes, so that invalid UTF-8 is reported with its line.
    BufferedReader reader = new BufferedReader(new InputStreamReader(input, ISO_8859_1));
    int number = 0;
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      number++;
      try {
        if (!line.isBlank()) {
          add(number, ExportLine.parse(line.getBytes(ISO_8859_1)));
        }
      } catch (IllegalArgumentException e) {
        throw new CommandFailure(at(number) + e.getMessage());
      }
    }
    if (targets.isEmpty()) {
      throw new CommandFailure(source + ": expected znodes, found none");
    }
  }

  private void add(int number, ExportLine line) {
    String path =
        line.path().equals(ZnodePath.ROOT) ? root : ZnodePath.child(root, line.path().substring(1));
    Target target = new Target(number, path, line.content());
    line.content().options().withExpiry(untilExpiry(target)); // checks the ranges
    Target earlier = targets.putIfAbsent(path, target);
    if (earlier != null) {
      throw new IllegalArgumentException(
          "expected a new path, found that of line %d: %s".formatted(earlier.line, line.path()));
    }
  }

  /**
   * Creates the missing znodes, and returns a report.
   *
   * @param overwrite whether to update existing znodes that differ
   * @throws CommandFailure if an existing znode is in the way, or the servers refuse a write
   */
  List<String> writeTo(QuorateClient client, boolean overwrite, Progress progress)
      throws InterruptedException {
    Progress.Meter compared = progress.begin("Comparing with the servers", "znodes");
    client.sync();
    findParents(client);
    if (client.exists(root).isPresent()) {
      compare(client, overwrite, compared);
    }
    long created = targets.values().stream().filter(target -> target.needsCreate).count();
    long updated = targets.values().stream().filter(Target::differs).count();
    List<Identity> identities = client.whoAmI();
    Progress.Meter meter = progress.begin("Writing to the servers", "znodes");
    long done = 0;
    for (Target target : targets.values()) {
      meter.update(done++, targets.size());
      writeData(client, target, identities);
    }
    window.drain();
    List<Target> unfinished =
        targets.values().stream().filter(target -> target.needsExpiry || target.needsAcl).toList();
    meter =
        (unfinished.isEmpty() ? Progress.NONE : progress)
            .begin("Setting expiries and access control lists", "steps");
    done = 0;
    for (Target target : unfinished) {
      meter.update(done++, 2L * unfinished.size());
      writeExpiry(client, target);
    }
    // The lists come last, because they can forbid the other writes.
    for (Target target : unfinished) {
      meter.update(done++, 2L * unfinished.size());
      if (target.needsAcl) {
        send(client, target, () -> client.setAclAsync(target.path, target.acl));
      }
    }
    window.drain();
    List<String> report = new ArrayList<>();
    report.add(
        "created %d znodes, updated %d, left %d unchanged"
            .formatted(created, updated, targets.size() - created - updated));
    targets.values().stream()
        .filter(target -> target.needsCreate && SEQUENTIAL.matcher(target.path).matches())
        .findFirst()
        .ifPresent(
            target ->
                report.add(
                    "warning: %s looks sequential, but new sequential znodes can get lower numbers"
                        .formatted(target.path)));
    return report;
  }

  private void findParents(QuorateClient client) throws InterruptedException {
    Set<String> existing = new HashSet<>();
    for (Target target : targets.values()) {
      if (target.path.equals(ZnodePath.ROOT)) {
        continue;
      }
      String path = ZnodePath.parent(target.path);
      Target parent = targets.get(path);
      if (parent != null && parent.line < target.line) {
        target.parent = parent;
        parent.needed |= Acl.CREATE | (target.needsExpiry ? Acl.DELETE : 0);
      } else if (existing.add(path) && client.exists(path).isEmpty()) {
        throw new CommandFailure(
            at(target.line) + "the parent " + path + " does not exist and is in no earlier line");
      }
    }
  }

  private void compare(QuorateClient client, boolean overwrite, Progress.Meter meter)
      throws InterruptedException {
    long done = 0;
    List<String> conflicts = new ArrayList<>();
    for (Target target : targets.values()) {
      meter.update(done++, targets.size());
      CompletableFuture<ZnodeContent> existing = ZnodeContent.read(client, target.path);
      window.add(
          RequestWindow.READ_BYTES,
          () -> {
            try {
              String conflict = compare(target, client.join(existing), overwrite);
              if (conflict != null) {
                conflicts.add(at(target.line) + target.path + conflict);
              }
            } catch (NoNodeException e) {
              target.needsCreate = true;
            }
          });
    }
    window.drain();
    if (!conflicts.isEmpty()) {
      throw new CommandFailure(
          "%d existing znodes differ from the input. Nothing was written.%n%s"
              .formatted(
                  conflicts.size(),
                  conflicts.stream()
                      .limit(CONFLICTS_SHOWN)
                      .collect(Collectors.joining(System.lineSeparator()))));
    }
  }

  /** Notes the writes that an existing znode needs. Returns why they are not allowed, or null. */
  private static @Nullable String compare(Target target, ZnodeContent existing, boolean overwrite) {
    ZnodeContent wanted = target.content;
    if (!kind(existing).equals(kind(wanted))) {
      return " is %s instead of %s. Delete it first.".formatted(kind(existing), kind(wanted));
    }
    long shift = existing.lifetime().expiresAtMillis() - wanted.lifetime().expiresAtMillis();
    target.needsCreate = false;
    target.needsData = !Arrays.equals(existing.data(), wanted.data());
    target.needsAcl = !wanted.acl().isEmpty() && !existing.acl().equals(wanted.acl());
    target.needsExpiry = Math.abs(shift) > EXPIRY_TOLERANCE_MILLIS;
    if (overwrite || !target.differs()) {
      return null;
    }
    String other = target.needsAcl ? "another access control list" : "another expiry";
    return " has %s. Use --overwrite to replace it."
        .formatted(target.needsData ? "other data" : other);
  }

  private static String kind(ZnodeContent content) {
    return content.mode().hasTtl()
        ? "persistent with a time to live of " + content.lifetime().ttl().toMillis() + " ms"
        : content.mode().name().toLowerCase(Locale.ROOT);
  }

  private void writeData(QuorateClient client, Target target, List<Identity> identities)
      throws InterruptedException {
    ZnodeContent content = target.content;
    if (target.needsCreate) {
      if (target.acl.isEmpty() && target.parent != null) {
        target.acl = target.parent.acl; // the parent may have a temporary entry at the moment
      }
      List<Acl> acl = new ArrayList<>(target.acl);
      if (!acl.isEmpty() && (target.needed & ~granted(acl, identities)) != 0) {
        acl.add(new Acl(Acl.ALL, ownIdentity(identities)));
        target.needsAcl = true;
      }
      CreateOptions options = acl.isEmpty() ? content.options() : content.options().withAcl(acl);
      send(client, target, () -> client.createAsync(target.path, content.data(), options));
    } else if (target.needsData) {
      send(client, target, () -> client.setAsync(target.path, content.data()));
    }
  }

  private static int granted(List<Acl> acl, List<Identity> identities) {
    return IntStream.of(Acl.CREATE, Acl.DELETE, Acl.WRITE)
        .filter(permission -> Access.allows(acl, permission, identities))
        .sum();
  }

  /** Prefers credentials to the address, which other clients can share. */
  private static Identity ownIdentity(List<Identity> identities) {
    boolean authenticated =
        identities.stream()
            .map(Identity::scheme)
            .anyMatch(
                scheme ->
                    scheme.equals(Identity.DIGEST) || Identity.VERIFIED_SCHEMES.contains(scheme));
    return authenticated
        ? new Identity(Identity.AUTH, "")
        : identities.stream()
            .filter(identity -> identity.scheme().equals(Identity.IP))
            .findFirst()
            .orElseThrow();
  }

  /** This comes after all creates, because a znode could expire before its children exist. */
  private void writeExpiry(QuorateClient client, Target target) throws InterruptedException {
    if (target.needsExpiry) {
      Duration left = untilExpiry(target);
      send(
          client,
          target,
          () ->
              left.isZero()
                  ? client.clearExpiryAsync(target.path)
                  : client.setExpiryAsync(target.path, left));
    }
  }

  /** Returns zero for no expiry, and a millisecond for one that has passed. */
  private static Duration untilExpiry(Target target) {
    long at = target.content.lifetime().expiresAtMillis();
    return at == 0
        ? Duration.ZERO
        : Duration.ofMillis(Math.max(1, at - System.currentTimeMillis()));
  }

  private void send(QuorateClient client, Target target, Supplier<CompletableFuture<?>> request)
      throws InterruptedException {
    CompletableFuture<?> result;
    try {
      result = request.get();
    } catch (IllegalArgumentException e) {
      throw incomplete(target, e);
    }
    window.add(
        target.path.length() + target.content.dataLength(),
        () -> {
          try {
            client.join(result);
          } catch (QuorateException e) {
            if (!(e instanceof NoNodeException && hasExpired(target))) {
              throw incomplete(target, e);
            }
          }
        });
  }

  /**
   * An expiry that has passed deletes the znode and its subtree while the import writes to them.
   */
  private static boolean hasExpired(Target target) {
    for (Target each = target; each != null; each = each.parent) {
      long at = each.content.lifetime().expiresAtMillis();
      if (at != 0 && at <= System.currentTimeMillis()) {
        return true;
      }
    }
    return false;
  }

  private CommandFailure incomplete(Target target, RuntimeException cause) {
    return new CommandFailure(
        cause instanceof QuorateException ? FailureMessages.exitCode(cause) : ExitCodes.FAILED,
        at(target.line)
            + String.valueOf(cause.getMessage()).replaceFirst("\\.$", "")
            + ". The import is incomplete. Fix the cause and repeat it with --overwrite");
  }

  private String at(int line) {
    return source + ":" + line + ": ";
  }
}
