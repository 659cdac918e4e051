package io.quorate.server.cli.security;

import static io.quorate.server.statemachine.QuotaLimits.NONE;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.Mirror;
import io.quorate.data.ZnodePath;
import io.quorate.server.access.Access;
import io.quorate.server.access.AclRules;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.znode.Subtree;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.Quantity;
import io.quorate.server.statemachine.QuotaLimits;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate tenant}. A tenant is a znode right below the root that has a quota. Its access
 * control list names its owners and readers, so nothing else is stored.
 */
@Command(
    name = "tenant",
    header = "Give an application a subtree of its own",
    footer = "quorate tenant add billing --owner user:billing",
    description = {
      "Gives each application a subtree of its own, with owners, readers and a quota.",
      "These commands need the role admin."
    })
@Traits(group = Traits.Group.SECURITY)
public record TenantCommand(QuorateCommand quorate) {
  private static final String JSON = "Print a JSON object for each tenant.";

  /** A limit of -1 is no limit. {@code others} has the entries of neither owners nor readers. */
  record Tenant(
      String name,
      List<String> owners,
      List<String> readers,
      List<String> others,
      long znodes,
      long znodesMax,
      long bytes,
      long bytesMax) {}

  @Command(
      name = "add",
      header = "Create a tenant",
      footer = "quorate tenant add billing --owner user:billing --reader user:reports",
      description = {
        "Creates the znode /NAME with its access control list and its quota, in one transaction.",
        "An identity is SCHEME:ID, for example user:billing or x509:CN=billing."
      })
  void add(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--owner",
              paramLabel = "IDENTITY",
              required = true,
              description = "Gets all permissions. Repeat the option for several owners.")
          List<String> owners,
      @Option(
              names = "--reader",
              paramLabel = "IDENTITY",
              description = "May read and watch. Repeat the option for several readers.")
          @Nullable List<String> readers,
      @Option(
              names = "--znodes",
              paramLabel = "N",
              defaultValue = "100000",
              description = "Maximum number of znodes; default ${DEFAULT-VALUE}.")
          String znodes,
      @Option(
              names = "--bytes",
              paramLabel = "SIZE",
              defaultValue = "16MiB",
              description = "Maximum size of all data; default ${DEFAULT-VALUE}.")
          String bytes)
      throws InterruptedException {
    String path = pathOf(name);
    List<Acl> acl = new ArrayList<>();
    owners.forEach(owner -> acl.add(new Acl(Acl.ALL, identity("--owner", owner))));
    if (readers != null) {
      readers.forEach(reader -> acl.add(new Acl(Acl.READ, identity("--reader", reader))));
    }
    Quantity unit = bytes.matches("[0-9_]+") ? Quantity.NUMBER : Quantity.SIZE;
    QuotaLimits limits =
        new QuotaLimits(
            NONE, NONE, limit("--znodes", Quantity.NUMBER, znodes), limit("--bytes", unit, bytes));
    QuorateClient client = connectAsAdmin();
    List<Op> ops = QuotaCommand.changes(client, SystemPaths.QUOTAS + path, limits);
    ops.add(Op.create(path, null, CreateOptions.DEFAULT.withAcl(acl)));
    try {
      client.multi(ops);
    } catch (NodeExistsException e) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          path
              + " exists already, and nothing was changed. Choose another name, or change it with"
              + " quorate set-acl and quorate quota set");
    }
    print(read(client, path));
    warnIfRootIsOpen(client);
  }

  @Command(
      name = "list",
      header = "List the tenants",
      footer = "quorate tenant list",
      description = "Prints all tenants with their usage and limits.")
  void list(@Option(names = "--json", description = JSON) boolean json)
      throws InterruptedException {
    QuorateClient client = connectAsAdmin();
    List<Tenant> tenants = new ArrayList<>();
    for (String name : client.children(SystemPaths.QUOTAS).names()) {
      if (isTenant(client, "/" + name)) {
        tenants.add(read(client, "/" + name));
      }
    }
    if (json) {
      tenants.forEach(this::printJson);
    } else {
      TextTable.lines(
              List.of("NAME", "ZNODES", "ZNODES-MAX", "BYTES", "BYTES-MAX", "OWNERS"),
              tenants,
              tenant ->
                  List.of(
                      tenant.name(),
                      QuotaCommand.text(tenant.znodes()),
                      QuotaCommand.text(tenant.znodesMax()),
                      QuotaCommand.text(tenant.bytes()),
                      QuotaCommand.text(tenant.bytesMax()),
                      tenant.owners().isEmpty() ? "-" : String.join("; ", tenant.owners())))
          .forEach(quorate::print);
    }
    warnIfRootIsOpen(client);
  }

  @Command(
      name = "show",
      header = "Show one tenant",
      footer = "quorate tenant show billing",
      description = "Prints the owners, readers, usage and limits of a tenant.")
  void show(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--json", description = JSON) boolean json)
      throws InterruptedException {
    String path = pathOf(name);
    QuorateClient client = connectAsAdmin();
    if (!isTenant(client, path)) {
      throw unknown(path);
    }
    if (json) {
      printJson(read(client, path));
    } else {
      print(read(client, path));
    }
  }

  @Command(
      name = "remove",
      header = "Delete a tenant",
      footer = "quorate tenant remove billing",
      description = "Deletes the znode of a tenant, its policies and its quotas.")
  void remove(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = {"-r", "--recursive"},
              description = "Also delete its data. After an error, repeat the command.")
          boolean recursive)
      throws InterruptedException {
    String path = pathOf(name);
    QuorateClient client = connectAsAdmin();
    if (client.exists(SystemPaths.QUOTAS + path + SystemPaths.LIMITS).isEmpty()) {
      throw unknown(path);
    }
    // The quota goes last: it limits the owners until the end, and lets a second attempt continue.
    try {
      if (recursive) {
        client.setAcl(path, Acl.CLOSED); // running applications must not create their znodes again
        deletePolicies(client, path);
        new Subtree(client, path).delete();
      } else {
        client.delete(path);
      }
    } catch (NotEmptyException e) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          path + " has data, and nothing was changed. Use --recursive to delete it");
    } catch (NoNodeException e) {
      // An earlier attempt has deleted it.
    }
    deletePolicies(client, path);
    new Subtree(client, SystemPaths.QUOTAS + path).delete();
  }

  private static void deletePolicies(QuorateClient client, String tenant)
      throws InterruptedException {
    for (String subject : new Subtree(client, tenant).policies()) {
      client.delete(Mirror.policyOf(subject));
    }
  }

  private QuorateClient connectAsAdmin() throws InterruptedException {
    QuorateClient client = quorate.client.connectAtRoot();
    List<Identity> identities = client.whoAmI();
    if (!Access.allows(Acl.CLOSED, Acl.ADMIN, identities)) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "not permitted: expected an identity from auth.admins, found " + identities);
    }
    client.sync();
    return client;
  }

  private void warnIfRootIsOpen(QuorateClient client) throws InterruptedException {
    if (Access.isOpenToChanges(client.getAcl(ZnodePath.ROOT).acl())) {
      quorate
          .context()
          .err()
          .println(
              "warning: every client can change /, and can store data there without a quota."
                  + " Close it with: quorate set-acl / world:anyone:");
    }
  }

  private static boolean isTenant(QuorateClient client, String path) throws InterruptedException {
    return client.exists(SystemPaths.QUOTAS + path + SystemPaths.LIMITS).isPresent()
        && client.exists(path).isPresent();
  }

  private static Tenant read(QuorateClient client, String path) throws InterruptedException {
    List<Acl> acl = Access.masked(client.getAcl(path).acl());
    QuotaLimits limits = QuotaCommand.read(client, SystemPaths.QUOTAS + path + SystemPaths.LIMITS);
    QuotaLimits used = QuotaCommand.read(client, SystemPaths.QUOTAS + path + SystemPaths.USAGE);
    return new Tenant(
        ZnodePath.name(path),
        identities(acl, Acl.ALL),
        identities(acl, Acl.READ),
        acl.stream()
            .filter(entry -> entry.permissions() != Acl.ALL && entry.permissions() != Acl.READ)
            .map(AclText::of)
            .toList(),
        used.count(),
        limits.countHard(),
        used.bytes(),
        limits.bytesHard());
  }

  private static List<String> identities(List<Acl> acl, int permissions) {
    return acl.stream()
        .filter(entry -> entry.permissions() == permissions)
        .map(entry -> entry.identity().text())
        .toList();
  }

  private void print(Tenant tenant) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("path", "/" + tenant.name()));
    tenant.owners().forEach(owner -> rows.add(List.of("owner", owner)));
    tenant.readers().forEach(reader -> rows.add(List.of("reader", reader)));
    tenant.others().forEach(other -> rows.add(List.of("other", other)));
    rows.add(List.of("znodes", usage(tenant.znodes(), tenant.znodesMax())));
    rows.add(List.of("bytes", usage(tenant.bytes(), tenant.bytesMax())));
    TextTable.lines(rows).forEach(quorate::print);
  }

  private static String usage(long used, long max) {
    return QuotaCommand.text(used) + (max == NONE ? ", no limit" : " of " + max);
  }

  private void printJson(Tenant tenant) {
    quorate.print(new JsonMapper().valueToTree(tenant).toString());
  }

  private static String pathOf(String name) {
    String path = name.startsWith("/") ? name : "/" + name;
    if (!ZnodePath.isValid(path)
        || path.lastIndexOf('/') > 0
        || List.of(ZnodePath.ROOT, SystemPaths.ROOT, SystemPaths.LIMITS, SystemPaths.USAGE)
            .contains(path)) {
      throw new IllegalArgumentException(
          "NAME: expected a free name for a znode right below /, found '" + name + "'");
    }
    return path;
  }

  private static Identity identity(String option, String text) {
    String[] parts = text.split(":", 2);
    try {
      Identity identity =
          Identity.VERIFIED_SCHEMES.contains(parts[0])
              ? AuthConfig.parseIdentity(text)
              : new Identity(parts[0], parts.length > 1 ? parts[1] : "");
      if (AclRules.isValid(identity)) {
        return identity;
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "%s: expected one identity such as user:billing or x509:CN=billing, found '%s'"
            .formatted(option, text));
  }

  private static long limit(String option, Quantity quantity, String text) {
    long limit = quantity.parse(text);
    if (limit < 1 || limit > QuotaLimits.MAX) {
      throw new IllegalArgumentException(
          "%s: expected 1 to %d, found %s".formatted(option, QuotaLimits.MAX, text));
    }
    return limit;
  }

  private static CommandFailure unknown(String path) {
    return new CommandFailure(
        ExitCodes.FAILED, path + " is not a tenant. See quorate tenant list for the names");
  }
}
