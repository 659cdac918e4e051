package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Identity;
import io.quorate.protocol.SocketFailure;
import io.quorate.server.config.Secret;
import io.quorate.server.config.ZooKeeperConfig;
import io.quorate.server.security.LoginRefusedException;
import io.quorate.text.SavedText;
import io.quorate.tls.Reloadable;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's section of a JAAS file. A {@code Krb5LoginModule} selects Kerberos (GSSAPI). Any
 * other module only lists the users for DIGEST-MD5, so its class does not have to exist.
 *
 * <p>Immutable. Each login has its own state (ZOOKEEPER-4839).
 */
final class Jaas {
  private static final Logger LOG = LoggerFactory.getLogger(Jaas.class);

  private static final String USER = "user_";
  private static final String KERBEROS = "Krb5LoginModule";

  /** This user matches every entry of the scheme {@code sasl}. */
  private static final String SUPER = "super";

  private static final Pattern PRINCIPAL = Pattern.compile("([^/@]+)(?:/([^/@]+))?@([^/@]+)");

  private final ZooKeeperConfig config;
  private final boolean isOn;
  private final Map<String, String> passwords = new HashMap<>();

  /** Null for DIGEST-MD5. */
  private final @Nullable Service kerberos;

  /** The principal of this server, and its keys. */
  private record Service(String name, String host, String realm, Subject subject) {}

  /**
   * Reads a file.
   *
   * @throws IllegalArgumentException if it is invalid; the message does not quote it
   */
  Jaas(Path file, ZooKeeperConfig config) {
    this.config = config;
    Service service = null;
    AppConfigurationEntry[] entries = section(file, config.jaasSection());
    isOn = entries.length > 0;
    for (AppConfigurationEntry entry : entries) {
      if (entry.getLoginModuleName().endsWith(KERBEROS)) {
        requireGssApi(file);
        service = logIn(file, entry);
      }
      entry.getOptions().forEach(this::addUser);
    }
    kerberos = service;
    Secret superPassword = config.saslSuperPassword();
    if (superPassword != null) {
      passwords.put(SUPER, new String(superPassword.bytes(), UTF_8));
    }
  }

  /** Without this module, the server would start and then refuse each login. */
  private static void requireGssApi(Path file) {
    if (ModuleLayer.boot().findModule("jdk.security.jgss").isEmpty()) {
      throw new IllegalArgumentException(
          file + ": Kerberos needs the module jdk.security.jgss, which this Java runtime lacks");
    }
  }

  /** Keeps those entries of the previous file that are among the words of the present one. */
  private Jaas(Jaas previous, List<String> words) {
    config = previous.config;
    isOn = previous.isOn;
    kerberos = words.stream().anyMatch(word -> word.endsWith(KERBEROS)) ? previous.kerberos : null;
    previous.passwords.forEach(
        (name, password) -> {
          boolean isConfigured = name.equals(SUPER) && config.saslSuperPassword() != null;
          if (isConfigured
              || Collections.indexOfSubList(words, List.of(USER + name, password)) >= 0) {
            passwords.put(name, password);
          }
        });
  }

  /**
   * Reads a file and follows its changes. If it becomes invalid, a user stays valid only while the
   * file still shows the same name and password.
   *
   * @throws IllegalArgumentException if it is invalid now
   */
  static Reloadable<Jaas> follow(Path file, ZooKeeperConfig config) {
    return new Reloadable<>(
        List.of(file), () -> new Jaas(file, config), previous -> new Jaas(previous, words(file)));
  }

  /** Returns the words and quoted texts outside of comments; none if the file is unreadable. */
  private static List<String> words(Path file) {
    List<String> words = new ArrayList<>();
    try {
      StreamTokenizer tokens =
          new StreamTokenizer(new StringReader(SavedText.decode(Reloadable.read(file))));
      "$_-*".chars().forEach(character -> tokens.wordChars(character, character));
      tokens.commentChar('#'); // a syntax error in JAAS, but it is meant to remove the line
      tokens.slashSlashComments(true);
      tokens.slashStarComments(true);
      while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
        if (tokens.sval != null) {
          words.add(tokens.sval);
        }
      }
      return words;
    } catch (IOException | IllegalArgumentException e) {
      return List.of();
    }
  }

  private void addUser(String option, Object password) {
    if (option.startsWith(USER)) {
      passwords.put(option.substring(USER.length()), password.toString());
    }
  }

  private static AppConfigurationEntry[] section(Path file, String name) {
    var unused = Reloadable.read(file); // reports a missing file more clearly
    AppConfigurationEntry[] entries;
    try {
      entries =
          Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()))
              .getAppConfigurationEntry(name);
    } catch (GeneralSecurityException | RuntimeException e) {
      // The JDK's message can quote a password.
      Matcher line = Pattern.compile("Line (\\d+)").matcher(String.valueOf(e.getCause()));
      throw new IllegalArgumentException(
          file
              + (line.find() ? ":" + line.group(1) : "")
              + ": expected a JAAS configuration, found a syntax error");
    }
    if (entries == null) {
      // As in ZooKeeper, because the file may be meant for other parts of the process.
      LOG.warn("SASL is off, because {} has no section {}.", file, name);
      return new AppConfigurationEntry[0];
    }
    return entries;
  }

  private static Service logIn(Path file, AppConfigurationEntry entry) {
    Map<String, Object> options = new HashMap<>(entry.getOptions());
    // A server needs only its keys. Without a ticket, it neither contacts the KDC nor renews
    // anything.
    options.put("isInitiator", "false");
    options.put("doNotPrompt", "true");
    AppConfigurationEntry[] acceptor = {
      new AppConfigurationEntry(entry.getLoginModuleName(), entry.getControlFlag(), options)
    };
    Configuration configuration =
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return acceptor;
          }
        };
    Subject subject = new Subject();
    try {
      new LoginContext("Server", subject, null, configuration).login();
    } catch (LoginException e) {
      throw new IllegalArgumentException(
          file
              + ": expected a principal whose keys are in the keyTab, but the Kerberos login"
              + " failed: "
              + SocketFailure.reason(e),
          e);
    }
    String principal =
        subject.getPrincipals(KerberosPrincipal.class).stream()
            .map(Principal::getName)
            .findFirst()
            .orElse("");
    Matcher parts = PRINCIPAL.matcher(principal);
    if (!parts.matches() || parts.group(2) == null) {
      throw new IllegalArgumentException(
          file + ": expected a principal such as zookeeper/host@REALM, found '" + principal + "'");
    }
    KerberosPrincipal own = new KerberosPrincipal(principal);
    boolean hasKeys =
        !subject.getPrivateCredentials(KerberosKey.class).isEmpty()
            || subject.getPrivateCredentials(KeyTab.class).stream()
                .anyMatch(keytab -> keytab.getKeys(own).length > 0);
    if (!hasKeys) {
      throw new IllegalArgumentException(
          file
              + ": expected storeKey=true and a readable keyTab with keys of "
              + principal
              + ", found no keys");
    }
    return new Service(parts.group(1), parts.group(2), parts.group(3), subject);
  }

  /** The login of one client. One thread at a time may use it. */
  final class Login {
    private @Nullable SaslServer server;
    private @Nullable Identity claimed;
    private @Nullable Identity authenticated;

    /** Returns the answer to a client's token, or null if it needs none. May read the keytab. */
    byte @Nullable [] evaluate(byte[] token) throws LoginRefusedException {
      if (!isOn) {
        return null;
      }
      try {
        if (server == null) {
          server = createServer();
        }
        return server.evaluateResponse(token);
      } catch (SaslException | PrivilegedActionException | RuntimeException e) {
        // The JDK throws unchecked exceptions for some damaged tokens, and DIGEST-MD5 quotes them.
        throw new LoginRefusedException(
            kerberos == null
                ? "the SASL user name or password is wrong"
                : "Kerberos refused the ticket: "
                    + SocketFailure.reason(e.getCause() == null ? e : e.getCause()),
            claimed);
      }
    }

    /** Returns the identity of the client; null until the login is complete. */
    @Nullable Identity identity() {
      return server != null && server.isComplete() ? authenticated : null;
    }

    /** Returns why a newer version of the file ends this complete login; null if it does not. */
    @Nullable String lapse(Jaas newer) {
      if (kerberos != null) {
        boolean sameRealm =
            newer.kerberos != null && newer.kerberos.realm().equals(kerberos.realm());
        return sameRealm ? null : "the JAAS file no longer names its Kerberos realm";
      }
      String name = Objects.requireNonNull(claimed).id();
      boolean listed = newer.isOn && Objects.equals(passwords.get(name), newer.passwords.get(name));
      return listed ? null : "its password is no longer in the JAAS file";
    }

    private SaslServer createServer() throws SaslException, PrivilegedActionException {
      Service service = kerberos;
      if (service == null) {
        return Sasl.createSaslServer("DIGEST-MD5", "zookeeper", "zk-sasl-md5", null, this::handle);
      }
      PrivilegedExceptionAction<SaslServer> create =
          () -> Sasl.createSaslServer("GSSAPI", service.name(), service.host(), null, this::handle);
      return Subject.doAs(service.subject(), create);
    }

    private void handle(Callback[] callbacks) {
      for (Callback callback : callbacks) {
        if (callback instanceof NameCallback name && passwords.containsKey(name.getDefaultName())) {
          name.setName(name.getDefaultName());
          claimed = new Identity(Identity.SASL, name.getDefaultName());
        } else if (callback instanceof PasswordCallback password && claimed != null) {
          password.setPassword(Objects.requireNonNull(passwords.get(claimed.id())).toCharArray());
        } else if (callback instanceof RealmCallback realm) {
          realm.setText(realm.getDefaultText());
        } else if (callback instanceof AuthorizeCallback authorize) {
          // The client chooses the authorization id freely, so it never counts.
          authorize.setAuthorized(true);
          authenticated = new Identity(Identity.SASL, shortened(authorize.getAuthenticationID()));
        }
      }
    }
  }

  /**
   * A principal keeps its whole name if it is of another realm or named like the super user, so
   * that it cannot pass for somebody else.
   */
  private String shortened(String principal) {
    Matcher parts = PRINCIPAL.matcher(principal);
    if (kerberos == null
        || !parts.matches()
        || parts.group(1).equals(SUPER)
        || !parts.group(3).equals(kerberos.realm())) {
      return principal;
    }
    return parts.group(1)
        + (parts.group(2) == null || config.removesKerberosHost() ? "" : "/" + parts.group(2))
        + (config.removesKerberosRealm() ? "" : "@" + parts.group(3));
  }
}
