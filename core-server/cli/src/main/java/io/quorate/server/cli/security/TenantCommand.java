package io.quorate.server.cli.security;

import static io.quorate.server.statemachine.QuotaLimits.NONE;

import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.access.Access;
import io.quorate.server.access.AclRules;
import io.quorate.server.access.AclText;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.Quantity;
import io.quorate.server.statemachine.QuotaLimits;
import io.quorate.server.tree.SystemPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate tenant}. A tenant is a znode right below the namespace that has a quota. Its
 * access control list names its owners and readers. {@link TenantZnodes} has its other subtrees.
 */
@Command(
    name = "tenant",
    header = "Give an application its locks, configuration and service",
    footer = "quorate tenant add billing --owner user:billing",
    description = {
      "Gives each application a subtree with a quota, private configuration and a service name.",
      "With --connect HOST/PATH, they work on the tenants of that environment.",
      "These commands need the role admin."
    })
@Traits(group = Traits.Group.SECURITY)
public record TenantCommand(QuorateCommand quorate) {
  private static final int ZNODES = 100_000;
  private static final int MIB = 16;
  private static final QuotaLimits DEFAULT_LIMITS =
      new QuotaLimits(NONE, NONE, ZNODES, (long) MIB << 20);
  private static final List<String> HEADINGS =
      List.of(
          "NAME",
          "ZNODES",
          "ZNODES-MAX",
          "BYTES",
          "BYTES-MAX",
          "ATTACHED",
          "ATTACHED-MAX",
          "OWNERS");

  /**
   * A limit of -1 is no limit.
   *
   * @param others the entries of neither owners nor readers
   * @param attachedBytes the room that the attachments of the owners take, about any znode
   */
  record Tenant(
      String name,
      String path,
      String config,
      String service,
      List<String> profiles,
      List<String> owners,
      List<String> readers,
      List<String> others,
      long znodes,
      long znodesMax,
      long bytes,
      long bytesMax,
      long attachedBytes,
      long attachedBytesMax)
      implements Display.View {
    List<String> row() {
      Stream<String> numbers =
          Stream.of(znodes, znodesMax, bytes, bytesMax, attachedBytes, attachedBytesMax)
              .map(TenantCommand::number);
      return Stream.of(Stream.of(name), numbers, Stream.of(String.join("; ", owners)))
          .flatMap(it -> it)
          .toList();
    }

    @Override
    public List<String> lines() {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("path", path));
      rows.add(List.of("config", config));
      rows.add(List.of("service", service));
      profiles.forEach(profile -> rows.add(List.of("profile", profile)));
      owners.forEach(owner -> rows.add(List.of("owner", owner)));
      readers.forEach(reader -> rows.add(List.of("reader", reader)));
      others.forEach(other -> rows.add(List.of("other", other)));
      rows.add(List.of("znodes", usage(znodes, znodesMax)));
      rows.add(List.of("bytes", usage(bytes, bytesMax)));
      rows.add(List.of("attached", usage(attachedBytes, attachedBytesMax)));
      return TextTable.lines(rows);
    }
  }

  record Tenants(List<Tenant> items) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(HEADINGS, items, Tenant::row);
    }
  }

  @Command(
      name = "add",
      header = "Add a tenant, or further owners and readers",
      footer = "quorate tenant add billing --owner user:billing --reader user:reports",
      description = {
        "The owners get /NAME for locks, elections and data, and can register the service NAME."
            + " Only they can read /config/NAME, NAME.yml and the documents of its profiles. Every"
            + " client can read the rest of /config, and find services.",
        "For an existing tenant, the command adds the owners and readers, also to existing znodes."
            + " It is safe to repeat.",
        "An identity is SCHEME:ID, for example user:billing or x509:CN=billing."
      })
  void add(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--owner",
              paramLabel = "IDENTITY",
              required = true,
              description = "A login of the application. Repeat the option for several owners.")
          List<String> owners,
      @Option(
              names = "--reader",
              paramLabel = "IDENTITY",
              description = "May read and watch /NAME. Repeat the option for several readers.")
          @Nullable List<String> readers,
      @Option(
              names = "--profiles",
              paramLabel = "NAMES",
              split = ",",
              description =
                  "All profiles of the application, such as prod,staging. Then"
                      + " /config/NAME-prod.yml is private, and NAME-api.yml belongs to another"
                      + " application.")
          @Nullable List<String> profiles,
      @Option(
              names = "--znodes",
              paramLabel = "N",
              description = "Maximum number of znodes; default " + ZNODES + " for a new tenant.")
          @Nullable String znodes,
      @Option(
              names = "--bytes",
              paramLabel = "SIZE",
              description = "Maximum size of all data; default " + MIB + "MiB for a new tenant.")
          @Nullable String bytes)
      throws InterruptedException {
    String tenantName = nameOf(name);
    List<Identity> ownerIds = owners.stream().map(it -> identity("--owner", it)).toList();
    List<Identity> readerIds =
        readers == null ? List.of() : readers.stream().map(it -> identity("--reader", it)).toList();
    List<String> profileNames =
        profiles == null ? List.of() : profiles.stream().map(TenantCommand::profile).toList();
    long znodesMax = znodes == null ? NONE : limit("--znodes", Quantity.NUMBER, znodes);
    long bytesMax =
        bytes == null
            ? NONE
            : limit("--bytes", bytes.matches("[0-9_]+") ? Quantity.NUMBER : Quantity.SIZE, bytes);
    TenantZnodes tenant = new TenantZnodes(connectAsAdmin(), namespace(), tenantName);
    tenant.add(
        ownerIds,
        readerIds,
        profileNames,
        old -> {
          QuotaLimits base = old.equals(QuotaLimits.parse(null)) ? DEFAULT_LIMITS : old;
          return new QuotaLimits(
              base.count(),
              base.bytes(),
              znodesMax == NONE ? base.countHard() : znodesMax,
              bytesMax == NONE ? base.bytesHard() : bytesMax);
        },
        this::warn);
    read(tenant).lines().forEach(quorate::print);
    warnAboutOpenFolders(tenant.client());
  }

  @Command(
      name = "list",
      header = "List the tenants",
      footer = "quorate tenant list",
      description =
          "Prints all tenants with their usage and limits. ATTACHED is the memory for the reports,"
              + " proposals and policies of the owners, which no quota counts.")
  void list(@Mixin Display display) throws InterruptedException {
    QuorateClient client = connectAsAdmin();
    display.show(quorate.context(), () -> readAll(client));
    warnAboutOpenFolders(client);
  }

  private Tenants readAll(QuorateClient client) throws InterruptedException {
    List<Tenant> tenants = new ArrayList<>();
    for (String name :
        client.join(Futures.names(client.childrenAsync(SystemPaths.QUOTAS + namespace())))) {
      TenantZnodes tenant = new TenantZnodes(client, namespace(), name);
      if (TenantZnodes.isValidName(name) && tenant.exists()) {
        tenants.add(read(tenant));
      }
    }
    return new Tenants(tenants);
  }

  @Command(
      name = "show",
      header = "Show one tenant",
      footer = "quorate tenant show billing",
      description = "Prints the owners, readers, usage and limits of a tenant.")
  void show(@Parameters(paramLabel = "NAME") String name, @Mixin Display display)
      throws InterruptedException {
    String tenantName = nameOf(name);
    TenantZnodes tenant = new TenantZnodes(connectAsAdmin(), namespace(), tenantName);
    if (!tenant.exists()) {
      throw unknown(tenant.path());
    }
    display.show(quorate.context(), () -> read(tenant));
  }

  @Command(
      name = "delete",
      header = "Delete a tenant",
      footer = "quorate tenant delete billing",
      description =
          "Deletes the znode and the service of a tenant, with their policies and quotas. Its"
              + " configuration stays, but its owners can no longer read it.")
  void delete(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = {"-r", "-R", "--recursive"},
              description = "Also delete its data. After an error, repeat the command.")
          boolean recursive)
      throws InterruptedException {
    String tenantName = nameOf(name);
    TenantZnodes tenant = new TenantZnodes(connectAsAdmin(), namespace(), tenantName);
    if (!tenant.hasQuota(tenant.path())) {
      throw unknown(tenant.path());
    }
    tenant.remove(recursive);
  }

  private String namespace() {
    return quorate.client.connectString().namespace();
  }

  private QuorateClient connectAsAdmin() throws InterruptedException {
    QuorateClient client = quorate.client.connectAtRoot();
    List<Identity> identities = client.whoAmI();
    if (!Access.allows(Acl.CLOSED, Acl.ADMIN, identities)) {
      throw new CommandFailure(
          "not permitted: expected an identity from auth.admins, found " + identities);
    }
    client.sync();
    return client;
  }

  private void warnAboutOpenFolders(QuorateClient client) throws InterruptedException {
    String top = quorate.client.connectString().resolve(ZnodePath.ROOT);
    if (client.exists(top).isPresent() && Access.isOpenToChanges(client.getAcl(top).acl())) {
      warn(
          "every client can change "
              + top
              + ", and can store data there without a quota."
              + " Close it with: quorate set-acl / world:anyone:");
    }
    for (String name : TenantZnodes.SHARED) {
      String folder = namespace() + name;
      if (client.exists(folder).isPresent()
          && Access.isOpenToChanges(client.getAcl(folder).acl())) {
        warn(
            ("every client can change %s, and can take the names of tenants there."
                    + " Close it with: quorate set-acl %s world:anyone:r")
                .formatted(folder, name));
      }
    }
  }

  private void warn(String text) {
    quorate.remark("warning: " + text);
  }

  private static Tenant read(TenantZnodes tenant) throws InterruptedException {
    QuorateClient client = tenant.client();
    String path = tenant.path();
    List<Acl> acl = Access.masked(client.getAcl(path).acl());
    QuotaLimits limits = tenant.limitsOf(path);
    QuotaLimits used = tenant.usageOf(path);
    List<String> owners = identities(acl, Acl.ALL);
    long attached = 0;
    long room = 0;
    for (String owner : owners) {
      for (Attachments.Permission each : Attachments.Permission.values()) {
        attached +=
            Long.parseLong(
                Codec.TEXT.decode(Objects.requireNonNull(client.get(each.usageOf(owner)).data())));
        room += each.roomBytes();
      }
    }
    return new Tenant(
        tenant.name(),
        path,
        tenant.config(),
        tenant.service(),
        tenant.profiles(),
        owners,
        identities(acl, Acl.READ),
        acl.stream()
            .filter(entry -> entry.permissions() != Acl.ALL && entry.permissions() != Acl.READ)
            .map(AclText::of)
            .toList(),
        used.count(),
        limits.countHard(),
        used.bytes(),
        limits.bytesHard(),
        attached,
        room);
  }

  private static List<String> identities(List<Acl> acl, int permissions) {
    return acl.stream()
        .filter(entry -> entry.permissions() == permissions)
        .map(entry -> entry.identity().text())
        .toList();
  }

  private static String number(long value) {
    return value == NONE ? "-" : Long.toString(value);
  }

  private static String usage(long used, long max) {
    return number(used) + (max == NONE ? ", no limit" : " of " + max);
  }

  private static String nameOf(String argument) {
    String name = argument.startsWith("/") ? argument.substring(1) : argument;
    if (!TenantZnodes.isValidName(name)) {
      throw new IllegalArgumentException(
          "NAME: expected the name of an application, found '"
              + argument
              + "'. Slashes, commas, file names and the names application, config, services and"
              + " zookeeper are reserved");
    }
    return name;
  }

  private static String profile(String text) {
    String name = text.strip();
    if (!name.matches("[\\p{L}\\p{N}][\\p{L}\\p{N}_.+@-]*")) {
      throw new IllegalArgumentException(
          "--profiles: expected names such as prod,staging, found '" + text + "'");
    }
    return name;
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
    return new CommandFailure(path + " is not a tenant. See quorate tenant list for the names");
  }
}
