package io.quorate.server.zookeeper.config;

import io.quorate.tls.TlsHandshake;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Translates ZooKeeper's settings for TLS, authentication and the audit log. */
final class ZooCfgSecurity {
  /** The system property that names the JAAS file. */
  static final String JAAS_FILE = "java.security.auth.login.config";

  private final ZooCfg cfg;

  ZooCfgSecurity(ZooCfg cfg) {
    this.cfg = cfg;
  }

  void translate() {
    cfg.give("insecure", "yes", "clientPort");
    // A program that can be tricked into HTTP requests cannot reach the data of ZooKeeper.
    cfg.give("client.http", "off", "clientPort");
    translateClientTls();
    translateAdminTls();
    translatePeerTls();
    translateProtocols();
    translateSasl();
    translateIdentities();
    translateSkipAcl();
    if (cfg.isTrue("audit.enable")) {
      Path file = Path.of(String.valueOf(cfg.given("data.dir"))).resolveSibling("audit.log");
      cfg.give("audit.file", file.toString(), "audit.enable");
      cfg.note(
          "audit.enable",
          "writes lines of JSON to " + file + ", unless quorate.audit.file names another file");
    }
  }

  /**
   * Refuses the protections that Quorate lacks, so that none disappears in a migration.
   *
   * @param authenticatesPeers whether TLS or a secret replaces SASL between the servers
   */
  static void refuseMissingProtections(ZooCfg cfg, boolean authenticatesPeers) {
    for (String name : List.of("ssl.crl", "ssl.ocsp", "ssl.quorum.crl", "ssl.quorum.ocsp")) {
      if (cfg.isTrue(name)) {
        cfg.wrong(
            name,
            "a new CA without revoked certificates first, because Quorate has no such check",
            "true");
      }
    }
    String sasl = "quorum.auth.serverRequireSasl";
    if (!authenticatesPeers && cfg.isTrue(sasl)) {
      cfg.wrong(
          sasl,
          "sslQuorum=true or quorate.peer.secret.file in addition, because the servers do not use"
              + " SASL and any host could join them",
          "neither");
    }
  }

  private void map(String name, String setting) {
    String value = cfg.take(name);
    if (value != null && !value.isEmpty()) {
      cfg.give(setting, value, name);
    }
  }

  /** ZooKeeper resolves paths against the working directory. */
  private void mapPath(String name, String setting) {
    String value = cfg.take(name);
    if (value != null && !value.isEmpty()) {
      cfg.give(
          setting,
          Path.of(value.replaceFirst("^=?(file:)?", "")).toAbsolutePath().toString(),
          name);
    }
  }

  // ---- TLS

  private void translateClientTls() {
    boolean unified = cfg.isTrue("client.portUnification");
    boolean hasSecurePort = cfg.take("secureClientPort") != null;
    if (!unified && !hasSecurePort) {
      return;
    }
    translateStore("ssl.keyStore", "tls.certificate", "tls.password");
    translateStore("ssl.trustStore", "tls.trust", "tls.trust.password");
    if (cfg.given("client.port") == null) {
      map("secureClientPort", "client.port");
      map("secureClientPortAddress", "client.bind");
      cfg.give("client.tls", "required", "secureClientPort");
    } else {
      map("secureClientPort", "client.tls.port");
      cfg.give("client.tls.bind", "0.0.0.0", "secureClientPort");
      map("secureClientPortAddress", "client.tls.bind");
      cfg.give("client.tls", unified ? "optional" : "off", "client.portUnification");
    }
    String clientAuth = Objects.requireNonNullElse(cfg.take("ssl.clientAuth"), "need");
    cfg.give(
        "client.tls.auth",
        switch (clientAuth.toLowerCase(Locale.ROOT)) {
          case "none" -> "off";
          case "want" -> "optional";
          default -> "required";
        },
        "ssl.clientAuth");
  }

  /** The admin port has the certificate of the client port, or else that of the servers. */
  private void translateAdminTls() {
    boolean forced = cfg.isTrue("admin.forceHttps");
    boolean unified = cfg.isTrue("admin.portUnification");
    boolean clientsUseTls = cfg.given("client.tls") != null;
    if (!clientsUseTls && (forced || unified)) {
      translateStore("ssl.quorum.keyStore", "tls.certificate", "tls.password");
      translateStore("ssl.quorum.trustStore", "tls.trust", "tls.trust.password");
      cfg.give("client.tls", "off", "admin.forceHttps");
    }
    if (clientsUseTls || forced || unified) {
      cfg.give("admin.tls", forced ? "required" : "optional", "admin.forceHttps");
    }
  }

  private void translatePeerTls() {
    boolean unified = cfg.isTrue("portUnification");
    boolean on = cfg.isTrue("sslQuorum");
    if (on || unified) {
      translateStore("ssl.quorum.keyStore", "peer.tls.certificate", "peer.tls.password");
      translateStore("ssl.quorum.trustStore", "peer.tls.trust", "peer.tls.trust.password");
      cfg.give("peer.tls", unified ? "optional" : "required", "sslQuorum");
    } else if (cfg.given("tls.certificate") != null) {
      cfg.give("peer.tls", "off", "sslQuorum");
    }
  }

  private void translateStore(String store, String file, String password) {
    mapPath(store + ".location", file);
    cfg.take(store + ".type"); // the content shows the type
    String passwordPath = cfg.take(store + ".passwordPath");
    cfg.take(store + ".password");
    if (passwordPath == null || passwordPath.isEmpty()) {
      map(store + ".password", password);
    } else {
      mapPath(store + ".passwordPath", password + ".file");
    }
  }

  /** All ports share these settings. The values in ssl.* replace those in ssl.quorum.*. */
  private void translateProtocols() {
    for (String prefix : List.of("ssl.quorum.", "ssl.")) {
      map(prefix + "ciphersuites", "tls.ciphers");
      String enabled = cfg.take(prefix + "enabledProtocols");
      if (enabled != null) {
        List<String> wanted = List.of(enabled.split("\\s*,\\s*"));
        List<String> kept = wanted.stream().filter(TlsHandshake.PROTOCOLS::contains).toList();
        cfg.give("tls.protocols", String.join(",", kept), prefix + "enabledProtocols");
        if (kept.size() < wanted.size()) {
          cfg.note(
              prefix + "enabledProtocols",
              "is reduced to " + kept + ", because older versions are not supported");
        }
      }
    }
  }

  // ---- authentication

  private void translateSasl() {
    mapPath(JAAS_FILE, "zookeeper.sasl.jaas");
    map("sasl.serverconfig", "zookeeper.sasl.section");
    map("SASLAuthenticationProvider.superPassword", "zookeeper.sasl.super.password");
    cfg.mapSwitch("allowSaslFailedClients", "zookeeper.sasl.allow.failed");
    cfg.mapSwitch("kerberos.removeHostFromPrincipal", "zookeeper.kerberos.remove.host");
    cfg.mapSwitch("kerberos.removeRealmFromPrincipal", "zookeeper.kerberos.remove.realm");
  }

  private void translateIdentities() {
    map("DigestAuthenticationProvider.superDigest", "auth.super.digest");
    cfg.mapSwitch("enforce.auth.enabled", "auth.required");
    map("enforce.auth.schemes", "auth.required.schemes");
    if (cfg.isTrue("sessionRequireClientSASLAuth")) {
      cfg.give("auth.required", "on", "sessionRequireClientSASLAuth");
      cfg.give("auth.required.schemes", "sasl", "sessionRequireClientSASLAuth");
    }
    if ("on".equals(cfg.given("auth.required"))) {
      // ZooKeeper's applications create their own znodes below the root.
      cfg.give("auth.open.root", "on", "enforce.auth.enabled");
    }
    for (String name : cfg.names()) {
      if (name.equals("superUser") || name.startsWith("superUser.")) {
        addAdmin("sasl:", name);
      } else if (name.equals("X509AuthenticationProvider.superUser")) {
        addAdmin("x509:", name);
      } else if (name.startsWith("authProvider.")) {
        String provider = String.valueOf(cfg.take(name));
        if (!provider.matches(
            "org\\.apache\\.zookeeper\\.server\\.auth\\.(SASL|X509|Digest|IP)AuthenticationProvider")) {
          cfg.note(name, "IS NOT IN FORCE: the schemes are world, ip, digest, x509 and sasl");
        }
      }
    }
  }

  /** ZooKeeper reacts only to the exact value "yes". */
  private void translateSkipAcl() {
    String value = cfg.take("skipACL");
    if ("yes".equals(value)) {
      cfg.give("zookeeper.skip.acl", "on", "skipACL");
      cfg.note(
          "skipACL",
          "TURNS ACCESS CONTROL OFF: any ZooKeeper client can read, change and delete all znodes");
    } else if (value != null && !value.equals("no")) {
      cfg.note("skipACL", "is not used: as in ZooKeeper, only the value yes has an effect");
    }
  }

  private void addAdmin(String scheme, String name) {
    String others = cfg.given("auth.admins");
    cfg.give("auth.admins", (others == null ? "" : others + "; ") + scheme + cfg.take(name), name);
  }
}
