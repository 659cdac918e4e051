package io.quorate.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.channel.Channel;
import io.quorate.data.Identity;
import io.quorate.data.internal.Credential;
import io.quorate.protocol.LogLimit;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.threads.Lazy;
import io.quorate.tls.Reloadable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the logins of all ports. After a failed login, the next login from the same address waits:
 * 50 ms for each recent failure, up to a second. Other addresses and valid tokens do not wait.
 *
 * <p>Thread-safe.
 */
public final class Logins {
  private static final Logger LOG = LoggerFactory.getLogger(Logins.class);

  private static final Duration PAUSE_PER_FAILURE = Duration.ofMillis(50);
  private static final int FAILURES_COUNTED_MAX = 20;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int ADDRESSES_MAX = 1 << 16;

  /** One step of a login. It may block. */
  public interface Check<T> {
    T run() throws LoginRefusedException;
  }

  private record Refusal(String reason, Duration pause) {}

  private final @Nullable Users users;
  private final @Nullable SignedTokens signedTokens;
  private final Revocations revocations;
  private final BiConsumer<List<Identity>, String> audit;
  private final AddressQueues queues;

  /** For addresses with recent failures. Their password hashes delay no other address. */
  private final AddressQueues slowedQueues;

  private final LogLimit logLimit = new LogLimit(10, MINUTE_NANOS);

  /** The number of recent failures by address. */
  private final Lazy<Cache<String, Integer>> failures =
      new Lazy<>(
          () ->
              Caffeine.newBuilder()
                  .executor(Runnable::run)
                  .expireAfterWrite(Duration.ofMinutes(1))
                  .maximumSize(ADDRESSES_MAX)
                  .build());

  Logins(
      AuthConfig config,
      String threadName,
      Revocations revocations,
      BiConsumer<List<Identity>, String> audit) {
    Path file = config.usersFile();
    Path keys = config.jwtKeys();
    users = file == null ? null : new Users(file);
    signedTokens = keys == null ? null : new SignedTokens(keys, config);
    this.revocations = revocations;
    this.audit = audit;
    queues = new AddressQueues(threadName, 2, AddressQueues.Order.OLDEST_FIRST);
    slowedQueues = new AddressQueues(threadName + "-slowed", 1, AddressQueues.Order.OLDEST_FIRST);
  }

  Stream<Reloadable<?>> files() {
    return Stream.concat(
        Stream.ofNullable(users).map(Users::file),
        Stream.ofNullable(signedTokens).map(SignedTokens::file));
  }

  /**
   * Checks a password or a token, like {@link #check(Channel, Check, Consumer, Consumer)}. The
   * connection is closed when the accepted credential expires or is revoked.
   *
   * @param scheme {@link Credential#PASSWORD} or {@link Credential#TOKEN}
   */
  public void check(
      Channel channel,
      String scheme,
      byte[] credential,
      Consumer<Identity> accepted,
      Consumer<String> refused) {
    prove(channel, scheme, credential, proof -> accepted.accept(proof.identity()), refused);
  }

  private void prove(
      Channel channel,
      String scheme,
      byte[] credential,
      Consumer<Proof> accepted,
      Consumer<String> refused) {
    Check<Proof> check = () -> identify(scheme, new String(credential, UTF_8));
    Consumer<Proof> watched =
        proof -> {
          revocations.watch(channel, proof);
          accepted.accept(proof);
        };
    if (!scheme.equals(Credential.TOKEN)) {
      check(channel, check, watched, refused);
      return;
    }
    // Nobody can guess a token, so a valid one need not wait for the failures of its neighbours.
    // A wrong one is audited at once, because its client may leave before the delayed answer.
    queues.add(
        channel,
        () -> {
          boolean slowed = hasFailedRecently(Remote.address(channel));
          Refusal refusal = attempt(channel, check, watched);
          if (refusal != null && slowed) {
            slowedQueues.add(channel, () -> answer(channel, refusal, refused));
          } else {
            var unused = answer(channel, refusal, refused);
          }
          return Duration.ZERO;
        });
  }

  /**
   * Runs a step of a login on another thread, and then one of the callbacks on the event loop of
   * the connection. Calls none if the connection closes first.
   *
   * @param refused gets the reason for the client
   */
  public <T> void check(
      Channel channel, Check<T> check, Consumer<T> accepted, Consumer<String> refused) {
    Supplier<Duration> step = () -> answer(channel, attempt(channel, check, accepted), refused);
    queues.add(
        channel,
        () -> {
          if (hasFailedRecently(Remote.address(channel))) {
            slowedQueues.add(channel, step);
          } else {
            var unused = step.get(); // a first failure causes no pause
          }
          return Duration.ZERO;
        });
  }

  /** Checks the password or the token in HTTP's header {@code Authorization}. */
  public void checkHeader(
      Channel channel, String header, Consumer<Proof> accepted, Consumer<String> refused) {
    String[] parts = header.strip().split("\\s+", 2);
    String credential = parts[parts.length - 1];
    if (parts[0].equalsIgnoreCase("Basic")) {
      prove(channel, Credential.PASSWORD, decodeBase64(credential), accepted, refused);
    } else {
      prove(channel, Credential.TOKEN, credential.getBytes(UTF_8), accepted, refused);
    }
  }

  private static byte[] decodeBase64(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      return new byte[0]; // fails like any wrong password
    }
  }

  /** Returns whether a client can log in with a password or a token. */
  public boolean acceptsCredentials() {
    return users != null || signedTokens != null;
  }

  /**
   * Checks {@code NAME:SECRET} of ZooKeeper's scheme {@code digest}, which is the only scheme that
   * many tools offer. The secret is a password or a token of that user. Works like {@link
   * #check(Channel, String, byte[], Consumer, Consumer)}.
   *
   * @param noUser called instead if the users file lacks the name; null to refuse such a name
   */
  public void checkDigest(
      Channel channel,
      byte[] credential,
      @Nullable Runnable noUser,
      Consumer<Identity> accepted,
      Consumer<String> refused) {
    Users known = users;
    if (known == null && noUser != null) {
      noUser.run();
      return;
    }
    String[] parts = new String(credential, UTF_8).split(":", 2);
    queues.add(
        channel,
        () -> {
          Proof token = known == null || parts.length < 2 ? null : known.byToken(parts[1]);
          if (token != null && token.identity().id().equals(parts[0])) {
            check(channel, Credential.TOKEN, parts[1].getBytes(UTF_8), accepted, refused);
          } else if (noUser == null || (known != null && known.knows(parts[0]))) {
            check(channel, Credential.PASSWORD, credential, accepted, refused);
          } else {
            reply(channel, noUser);
          }
          return Duration.ZERO;
        });
  }

  /** Runs a check. Returns null if it passes; otherwise records and reports the failure. */
  private <T> @Nullable Refusal attempt(Channel channel, Check<T> check, Consumer<T> accepted) {
    try {
      T result = run(check);
      reply(channel, () -> accepted.accept(result));
      return null;
    } catch (LoginRefusedException e) {
      String address = Remote.address(channel);
      String reason = String.valueOf(e.getMessage()).replaceAll("\\p{Cc}", "?");
      Duration pause = recordFailure(address);
      report(address, e.claimed(), reason);
      return new Refusal(reason, pause);
    }
  }

  /** Tells the client about a refusal, and returns the pause before the address's next attempt. */
  private static Duration answer(
      Channel channel, @Nullable Refusal refusal, Consumer<String> refused) {
    if (refusal == null) {
      return Duration.ZERO;
    }
    reply(channel, () -> refused.accept(refusal.reason()));
    return refusal.pause();
  }

  private static <T> T run(Check<T> check) throws LoginRefusedException {
    try {
      return check.run();
    } catch (RuntimeException e) {
      // Libraries throw these for damaged input, which their messages could quote.
      throw new LoginRefusedException(
          "the login is malformed (" + e.getClass().getSimpleName() + ")");
    }
  }

  private static void reply(Channel channel, Runnable callback) {
    if (channel.isActive()) {
      channel
          .eventLoop()
          .execute(
              () -> {
                if (channel.isActive()) {
                  callback.run();
                }
              });
    }
  }

  private Proof identify(String scheme, String credential) throws LoginRefusedException {
    if (scheme.equals(Credential.PASSWORD)) {
      if (users == null) {
        throw new LoginRefusedException("this server knows no passwords; set auth.users.file");
      }
      String[] parts = credential.split(":", 2);
      return users.byPassword(parts[0], parts.length < 2 ? "" : parts[1]);
    }
    if (!scheme.equals(Credential.TOKEN)) {
      throw new LoginRefusedException("expected a password or a token, found another scheme");
    }
    Proof known = users == null ? null : users.byToken(credential);
    if (known != null) {
      return known;
    }
    if (signedTokens == null) {
      throw new LoginRefusedException("the token is not in auth.users.file");
    }
    return signedTokens.verify(credential);
  }

  private void report(String address, @Nullable Identity claimed, String reason) {
    Identity from = new Identity(Identity.IP, address);
    audit.accept(claimed == null ? List.of(from) : List.of(from, claimed), reason);
    log(address, reason);
  }

  /** Logs why a client is refused, because ZooKeeper's protocol cannot tell the client. */
  public void logRefusal(Channel channel, String reason) {
    log(Remote.address(channel), reason);
  }

  private void log(String address, String reason) {
    if (logLimit.permits(System.nanoTime())) {
      LOG.warn("A login from {} failed: {}.{}", address, reason, logLimit.suppressed());
    }
  }

  /**
   * Records a failed login, and returns the pause before the next login from this address. A minute
   * without a failure resets the count.
   */
  Duration recordFailure(String address) {
    int count =
        failures
            .get()
            .asMap()
            .merge(address, 1, (before, one) -> Math.min(FAILURES_COUNTED_MAX, before + one));
    return PAUSE_PER_FAILURE.multipliedBy(count);
  }

  private boolean hasFailedRecently(String address) {
    return failures.ifCreated().map(known -> known.getIfPresent(address)).isPresent();
  }
}
