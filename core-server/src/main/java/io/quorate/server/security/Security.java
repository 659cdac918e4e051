package io.quorate.server.security;

import io.quorate.data.Identity;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.TlsConfig;
import io.quorate.server.threads.Worker;
import io.quorate.tls.Certificates;
import io.quorate.tls.Reloadable;
import io.quorate.tls.TlsFiles;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificates and logins of a server. It looks for changed certificates every second. */
public final class Security implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Security.class);

  /** A certificate expires soon if less than 30 days and less than a fifth of its life remain. */
  private static final Duration SOON_MAX = Duration.ofDays(30);

  private static final int SOON_PART = 5;
  private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final ServerConfig config;
  private final Logins logins;
  private final TlsPort clientTls;
  private final TlsPort adminTls;
  private final TlsPort peerTls;

  /** Ports with the same files share their certificates. */
  private final Map<TlsFiles, Reloadable<Certificates>> certificates = new HashMap<>();

  private final Worker reloader;

  /** When each certificate caused its last warning. Confined to the reloader. */
  private final Map<X509Certificate, Instant> warned = new HashMap<>();

  /**
   * Reads the files that the configuration names.
   *
   * @param failedLogins gets the claimed identities and the reason, on any thread
   * @throws IllegalArgumentException if a file is unreadable or invalid; the message names it
   */
  public Security(ServerConfig config, BiConsumer<List<Identity>, String> failedLogins) {
    this.config = config;
    String thread = "quorate-" + config.serverId();
    TlsConfig tls = config.tls();
    logins = new Logins(config.auth(), thread + "-login", failedLogins);
    // Without tls.trust, every public authority could give identities to clients.
    boolean trusts = tls.trust() != null;
    clientTls =
        new TlsPort(
            tls.clientMode(),
            load(tls.files()),
            trusts ? tls.clientCertificates() : Need.OFF,
            tls,
            thread + "-client-tls");
    adminTls =
        new TlsPort(
            tls.adminMode(),
            load(tls.files()),
            trusts ? Need.OPTIONAL : Need.OFF,
            tls,
            thread + "-admin-tls");
    peerTls =
        new TlsPort(
            tls.peerMode(), load(tls.peerFiles()), Need.REQUIRED, tls, thread + "-peer-tls");
    reloader = new Worker(thread + "-certificates");
    if (!certificates.isEmpty()) {
      reloader.every(Duration.ofSeconds(1), this::reload);
    }
  }

  /** Reads the files that the configuration names. Failed logins are not audited. */
  public Security(ServerConfig config) {
    this(config, (identities, reason) -> {});
  }

  private @Nullable Reloadable<Certificates> load(TlsFiles files) {
    return files.certificate() == null ? null : certificates.computeIfAbsent(files, TlsFiles::load);
  }

  private void reload() {
    Instant now = Instant.now();
    warned.values().removeIf(at -> at.plus(WARNING_INTERVAL).isBefore(now));
    for (Reloadable<Certificates> each : certificates.values()) {
      X509Certificate first = each.refresh().firstToExpire();
      if (expiresSoon(first, now) && warned.putIfAbsent(first, now) == null) {
        LOG.warn(
            "The certificate {} is valid only until {}. Replace its file; the server needs no"
                + " restart. server={}",
            first.getSubjectX500Principal().getName(),
            first.getNotAfter().toInstant(),
            config.serverId());
      }
    }
  }

  private static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
    return now.isAfter(end.minus(life.dividedBy(SOON_PART))) && now.isAfter(end.minus(SOON_MAX));
  }

  /** Returns the seconds until the first certificate expires; NaN without certificates. */
  public double secondsUntilExpiry() {
    return certificates.values().stream()
        .map(each -> each.get().firstToExpire().getNotAfter().toInstant())
        .mapToDouble(end -> Duration.between(Instant.now(), end).toSeconds())
        .min()
        .orElse(Double.NaN);
  }

  public ServerConfig config() {
    return config;
  }

  public Logins logins() {
    return logins;
  }

  public TlsPort clientTls() {
    return clientTls;
  }

  public TlsPort adminTls() {
    return adminTls;
  }

  public TlsPort peerTls() {
    return peerTls;
  }

  @Override
  public void close() {
    reloader.finish(Duration.ZERO);
  }
}
