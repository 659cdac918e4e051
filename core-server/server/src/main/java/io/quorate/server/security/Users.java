package io.quorate.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Identity;
import io.quorate.text.SavedText;
import io.quorate.tls.Reloadable;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code auth.users.file}. Each line has a user name and the hash of a password or
 * a token. A user can have several lines, so that old and new secrets overlap.
 *
 * <pre>
 * ann        pbkdf2-sha512:210000:SALT:HASH
 * prometheus token-sha256:HASH
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class Users {
  /** For PBKDF2 with SHA-512, by OWASP's Password Storage Cheat Sheet of 2023. */
  public static final int ITERATIONS = 210_000;

  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;

  /** Has no colon, which keeps the subjects of {@link SignedTokens} apart from these names. */
  private static final String NAME = "[\\w.@/-]{1,128}";

  private static final String HASH = "([0-9a-f]{64})";
  private static final Pattern PASSWORD_LINE =
      Pattern.compile("(" + NAME + ")\\s+pbkdf2-sha512:([1-9][0-9]{0,6}):([0-9a-f]{32}):" + HASH);
  private static final Pattern TOKEN_LINE =
      Pattern.compile("(" + NAME + ")\\s+token-sha256:" + HASH);

  private final Reloadable<Lines> file;

  /** The valid lines of the file. */
  private static final class Lines {
    private final Map<String, List<Password>> passwords = new HashMap<>();
    private final Map<String, String> namesByTokenHash = new HashMap<>();

    /** The numbers of the other lines, from 1. */
    private final List<Integer> invalid = new ArrayList<>();

    Lines(byte[] file) {
      List<String> lines = SavedText.decode(file).lines().map(String::strip).toList();
      for (int i = 0; i < lines.size(); i++) {
        if (!add(lines.get(i))) {
          invalid.add(i + 1);
        }
      }
    }

    private boolean add(String line) {
      Matcher password = PASSWORD_LINE.matcher(line);
      Matcher token = TOKEN_LINE.matcher(line);
      if (password.matches()) {
        passwords
            .computeIfAbsent(password.group(1), any -> new ArrayList<>())
            .add(
                new Password(
                    Integer.parseInt(password.group(2)),
                    HexFormat.of().parseHex(password.group(3)),
                    HexFormat.of().parseHex(password.group(4))));
        return true;
      }
      if (token.matches()) {
        // A token must not stand for two users.
        return namesByTokenHash
            .computeIfAbsent(token.group(2), any -> token.group(1))
            .equals(token.group(1));
      }
      return line.isEmpty() || line.startsWith("#");
    }

    List<Password> passwordsOf(String name) {
      return passwords.getOrDefault(name, List.of());
    }
  }

  /** The hash of a password. */
  private static final class Password {
    private final int iterations;
    private final byte[] salt;
    private final byte[] hash;

    /** A SHA-256 hash after a successful login, so that reconnecting clients skip PBKDF2. */
    private volatile byte[] remembered = {};

    Password(int iterations, byte[] salt, byte[] hash) {
      this.iterations = iterations;
      this.salt = salt;
      this.hash = hash;
    }

    boolean isRemembered(String password) {
      return MessageDigest.isEqual(remembered, sha256(salt, password));
    }

    byte[] hash(String password) {
      return pbkdf2(password, salt, iterations);
    }

    boolean matches(String password) {
      boolean matches = MessageDigest.isEqual(hash, hash(password));
      if (matches) {
        remembered = sha256(salt, password);
      }
      return matches;
    }
  }

  /**
   * Reads a file. If it becomes invalid later, only its valid lines count.
   *
   * @throws IllegalArgumentException if it is invalid; the message has the line but not its text
   */
  Users(Path path) {
    file = new Reloadable<>(List.of(path), () -> allLines(path), previous -> validLines(path));
  }

  Reloadable<?> file() {
    return file;
  }

  private static Lines allLines(Path path) {
    Lines lines = new Lines(Reloadable.read(path));
    if (!lines.invalid.isEmpty()) {
      throw new IllegalArgumentException(
          "%s:%d: expected a name and a hash as quorate user prints them, found something else or the token of another user"
              .formatted(path, lines.invalid.get(0)));
    }
    return lines;
  }

  private static Lines validLines(Path path) {
    try {
      return new Lines(Reloadable.read(path));
    } catch (IllegalArgumentException unreadable) {
      return new Lines(new byte[0]);
    }
  }

  /** Verifies a password with the present contents of the file. Blocks while it computes PBKDF2. */
  Proof byPassword(String name, String password) throws LoginRefusedException {
    Lines lines = file.refresh();
    List<Password> known = lines.passwordsOf(name);
    Optional<Password> match =
        known.stream()
            .filter(each -> each.isRemembered(password))
            .findFirst()
            .or(() -> known.stream().filter(each -> each.matches(password)).findFirst());
    if (match.isPresent()) {
      byte[] hash = match.get().hash;
      return proof(
          name, now -> now.passwordsOf(name).stream().anyMatch(it -> Arrays.equals(it.hash, hash)));
    }
    if (known.isEmpty()) {
      // The time must not show which users exist, so this checks another user's hash.
      lines.passwords.values().stream().findAny().ifPresent(other -> other.get(0).hash(password));
    }
    throw new LoginRefusedException(
        "the user name or the password is wrong",
        known.isEmpty() ? null : new Identity(Identity.USER, name));
  }

  /** Looks for a token in the present contents of the file; null if it is unknown. */
  @Nullable Proof byToken(String token) {
    String hash = tokenHash(token);
    String name = file.refresh().namesByTokenHash.get(hash);
    return name == null ? null : proof(name, now -> name.equals(now.namesByTokenHash.get(hash)));
  }

  /** Returns whether the present contents of the file have a password or a token for a name. */
  boolean knows(String name) {
    Lines lines = file.refresh();
    return lines.passwords.containsKey(name) || lines.namesByTokenHash.containsValue(name);
  }

  private Proof proof(String name, Predicate<Lines> isListed) {
    return new Proof(
        new Identity(Identity.USER, name),
        () -> isListed.test(file.get()) ? null : "its line is no longer in auth.users.file");
  }

  /**
   * Returns the line for a password, with a random salt.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static String passwordLine(String name, String password, int iterations) {
    requireName(name);
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    return String.join(
        ":",
        name + " pbkdf2-sha512",
        Integer.toString(iterations),
        HexFormat.of().formatHex(salt),
        HexFormat.of().formatHex(pbkdf2(password, salt, iterations)));
  }

  /**
   * Returns the line for a token. Its hash is fast, so the token must be long and random.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static String tokenLine(String name, String token) {
    requireName(name);
    return name + " token-sha256:" + tokenHash(token);
  }

  /** Returns whether a line of the file has a password or a token of this user. */
  public static boolean isLineOf(String name, String line) {
    return line.strip().split("\\s+", 2)[0].equals(name);
  }

  /**
   * @throws IllegalArgumentException if a line of the file describes no user
   */
  public static void requireValid(Path path) {
    var unused = allLines(path);
  }

  private static void requireName(String name) {
    if (!name.matches(NAME)) {
      throw new IllegalArgumentException(
          "expected a name of 1 to 128 letters, digits and _.@/-, found '" + name + "'");
    }
  }

  private static String tokenHash(String token) {
    return HexFormat.of().formatHex(sha256(new byte[0], token));
  }

  private static byte[] sha256(byte[] salt, String text) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(salt);
      return digest.digest(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every Java platform has SHA-256.", e);
    }
  }

  private static byte[] pbkdf2(String password, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
          .generateSecret(
              new PBEKeySpec(password.toCharArray(), salt, iterations, HASH_BYTES * Byte.SIZE))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM has no PBKDF2.", e);
    }
  }
}
