package io.quorate.server.cli.security;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.config.HostPort;
import io.quorate.server.security.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate certificate}. It works without a server. */
@Command(
    name = "certificate",
    header = "Issue and renew TLS certificates",
    footer = "quorate certificate issue billing",
    description = "Issues and renews certificates with the authority of quorate init.")
@Traits(group = Traits.Group.SECURITY, connects = false)
public record CertificateCommand(QuorateCommand quorate) {

  @Command(
      name = "issue",
      header = "Issue a certificate for an application or a server",
      footer = {"quorate certificate issue billing", "quorate certificate issue n4 --host n4"},
      description = {
        "Writes a certificate and its key to the new subdirectory NAME.",
        "An application logs in with it as x509:CN=NAME. With --host, it is for a server."
      })
  void issue(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--host",
              paramLabel = "HOST",
              description = "A name or an address of the server. Repeat the option for several.")
          @Nullable List<String> hosts,
      @Mixin EnsembleFiles files)
      throws IOException {
    if (!name.matches("\\w[\\w.@-]{0,63}")) {
      throw new IllegalArgumentException(
          "expected a name of 1 to 64 letters, digits and _.@-, found '" + name + "'");
    }
    Authority authority = files.readAuthority();
    Path directory = files.root.resolve(name);
    if (Files.exists(directory) || name.startsWith(EnsembleFiles.AUTHORITY + ".")) {
      throw new CommandFailure(
          directory + " exists. Choose another name, or use quorate certificate renew");
    }
    X500Principal subject =
        files.issue(authority, name, hosts == null ? List.of() : namesOfServer(hosts));
    quorate.print(
        "wrote %s for %s, valid until %s"
            .formatted(
                directory,
                hosts == null
                    ? "the identity x509:" + subject.getName()
                    : "the server " + String.join(", ", hosts),
                day(files.expiry(authority))));
  }

  /** Checks the hosts of a server, and adds the names that tools on its own machine use. */
  static List<String> namesOfServer(List<String> hosts) {
    for (String host : hosts) {
      HostPort place = new HostPort(host.startsWith("*.") ? host.substring(2) : host, 0);
      boolean hasPort = host.indexOf(':') >= 0 && host.indexOf(':') == host.lastIndexOf(':');
      if (place.isWildcard() || hasPort || host.startsWith(".") || host.endsWith(".")) {
        throw new IllegalArgumentException(
            "expected a host name or an address without a port, found " + host);
      }
    }
    return Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1")).distinct().toList();
  }

  @Command(
      name = "renew",
      header = "Renew certificates",
      footer = "quorate certificate renew",
      description = {
        "Replaces certificates by new ones with the same names and keys.",
        "Servers and clients use a new file without a restart, once you have copied it to them."
      })
  void renew(
      @Parameters(paramLabel = "NAME", description = "Subdirectories to renew; default: all.")
          @Nullable List<String> names,
      @Mixin EnsembleFiles files)
      throws IOException {
    Instant expiry = files.expiry(files.readAuthority());
    for (Map.Entry<String, String> each : renewed(names, files).entrySet()) {
      files.write(each.getKey(), each.getValue());
      quorate.print(files.root.resolve(each.getKey()) + " is valid until " + day(expiry));
    }
  }

  /** Returns new certificates by their files. Fails if another authority has signed an old one. */
  private static Map<String, String> renewed(@Nullable List<String> names, EnsembleFiles files)
      throws IOException {
    Authority authority = files.readAuthority();
    Instant expiry = files.expiry(authority);
    Map<String, String> renewed = new LinkedHashMap<>();
    for (String name : names == null ? holdersOf(EnsembleFiles.CERTIFICATE, files) : names) {
      String file = name + "/" + EnsembleFiles.CERTIFICATE;
      try {
        renewed.put(file, authority.renew(EnsembleFiles.textOf(files.root.resolve(file)), expiry));
      } catch (IllegalArgumentException e) {
        String next = files.has(EnsembleFiles.FORMER) ? "Repeat step 2" : "Nothing was changed";
        throw new CommandFailure(files.root.resolve(file) + ": " + e.getMessage() + ". " + next);
      }
    }
    return renewed;
  }

  @Command(
      name = "rotate",
      header = "Switch to a new certificate authority",
      footer = "quorate certificate rotate 1",
      description = {
        "Replaces the authority in three steps. After each, copy the directories to all servers and"
            + " clients. A step can be repeated.",
        "Step 1 creates the new authority, and adds it to each ca.crt. Step 2 replaces all keys and"
            + " certificates. Step 3 removes the old authority."
      })
  void rotate(@Parameters(paramLabel = "STEP") int step, @Mixin EnsembleFiles files)
      throws IOException {
    boolean hasNext = files.has(EnsembleFiles.NEXT);
    boolean hasFormer = files.has(EnsembleFiles.FORMER);
    if (!(step == 1 ? !hasFormer : step == 2 ? hasNext || hasFormer : step == 3 && !hasNext)) {
      throw new IllegalArgumentException(
          "expected step %d, found %d".formatted(hasNext ? 2 : hasFormer ? 3 : 1, step));
    }
    if (step == 2) {
      replaceAll(files);
    }
    var unused = files.readAuthority();
    if (step == 1 && !hasNext) {
      unused = files.createAuthority(EnsembleFiles.NEXT);
    } else if (step == 3 && hasFormer) {
      var unusedProof = renewed(null, files);
      Directories.delete(files.root.resolve(EnsembleFiles.FORMER));
    }
    List<String> holders = holdersOf("ca.crt", files);
    for (String name : holders) {
      files.write(name + "/ca.crt", files.trusted());
    }
    quorate.print(
        "Copy these directories to their servers and clients%s: %s"
            .formatted(step < 3 ? " before step " + (step + 1) : "", String.join(", ", holders)));
  }

  private static void replaceAll(EnsembleFiles files) throws IOException {
    Path present = files.root.resolve(EnsembleFiles.AUTHORITY);
    if (!files.has(EnsembleFiles.FORMER)) {
      Files.move(present, files.root.resolve(EnsembleFiles.FORMER));
    }
    if (files.has(EnsembleFiles.NEXT)) {
      Files.move(files.root.resolve(EnsembleFiles.NEXT), present);
    }
    Authority authority = files.readAuthority();
    for (String name : holdersOf(EnsembleFiles.CERTIFICATE, files)) {
      String file = name + "/" + EnsembleFiles.CERTIFICATE;
      Authority.Issued issued =
          authority.replace(
              EnsembleFiles.textOf(files.root.resolve(file)), files.expiry(authority));
      files.write(name + "/tls.key", issued.key());
      files.write(file, issued.certificate());
    }
  }

  /** Returns the subdirectories with a file, except for those of the authorities. */
  private static List<String> holdersOf(String file, EnsembleFiles files) throws IOException {
    try (Stream<Path> directories = Files.list(files.root)) {
      return directories
          .filter(
              directory ->
                  Files.exists(directory.resolve(file))
                      && !Files.exists(directory.resolve("ca.key")))
          .map(directory -> String.valueOf(directory.getFileName()))
          .sorted()
          .toList();
    }
  }

  private static String day(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC).toString();
  }
}
