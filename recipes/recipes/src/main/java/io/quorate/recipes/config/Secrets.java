package io.quorate.recipes.config;

import com.nimbusds.jose.jwk.ECKey;
import io.quorate.recipes.config.internal.format.DocumentStrings;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.secret.ConfigServerKey;
import io.quorate.recipes.config.internal.secret.Jwe;
import io.quorate.recipes.internal.disk.KeyFiles;
import io.quorate.text.SavedText;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The private keys with which an application decrypts configuration values. Immutable.
 *
 * <pre>{@code
 * quorate.decryptWith(Secrets.read(Path.of("/run/secrets/shop.key")));
 * }</pre>
 *
 * <p>It reads the values of {@code quorate config encrypt}, which begin with {@code jwe~}, and the
 * {@code {cipher}} values of Spring Cloud Config Server.
 */
public final class Secrets {
  private record Key(String prefix, Function<String, Optional<String>> decrypt) {}

  private final List<Key> keys;

  private Secrets(List<Key> keys) {
    this.keys = keys;
  }

  /**
   * A new key pair as two JSON Web Keys.
   *
   * @param privateKey the content of a file for {@link Secrets#read}
   * @param publicKey the content of a file for {@link Recipients#read}
   */
  public record NewKey(String privateKey, String publicKey) {
    /** Leaves the private key out. */
    @Override
    public String toString() {
      return publicKey;
    }
  }

  /** {@return a new random key pair} */
  public static NewKey newKey() {
    ECKey key = Jwe.newKey();
    return new NewKey(key.toJSONString(), key.toPublicJWK().toJSONString());
  }

  /**
   * {@return the keys in these files} Any of them can decrypt a value, so keys can be rotated.
   *
   * @param files each has a private key from {@code quorate config keygen}, or Config Server's
   *     {@code encrypt.*} settings as properties
   * @throws IllegalArgumentException if a file has no valid private key
   * @throws UncheckedIOException if a file cannot be read
   */
  public static Secrets read(List<Path> files) {
    return new Secrets(files.stream().map(Secrets::keyIn).toList());
  }

  /**
   * {@return the private key in a file} See {@link #read(List)}.
   *
   * @param file the file with the key
   */
  public static Secrets read(Path file) {
    return read(List.of(file));
  }

  private static Key keyIn(Path file) {
    String text = SavedText.decode(KeyFiles.read(file));
    if (text.stripLeading().startsWith("{")) {
      ECKey key = Jwe.parseKey(file, text, true);
      return new Key(Jwe.PREFIX, value -> Jwe.decrypt(value, key));
    }
    Properties settings = Documents.properties(text);
    return configServerKey(
            name ->
                settings.getProperty(
                    name, settings.getProperty(name.replace("key-store", "keyStore"))))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    file
                        + ": Expected the private key from quorate config keygen, or properties"
                        + " with encrypt.key or encrypt.key-store.location."));
  }

  private static Optional<Key> configServerKey(Function<String, @Nullable String> settings) {
    return ConfigServerKey.of(settings).map(key -> new Key(ConfigServerKey.PREFIX, key::decrypt));
  }

  /**
   * {@return these keys, and the key in Config Server's settings if there is one}
   *
   * @param settings returns null or the value for a name such as {@code encrypt.key}
   * @throws IllegalArgumentException if the key is invalid
   * @throws IllegalStateException if there is a key, and {@code spring-security-crypto} is missing
   * @throws UncheckedIOException if the key store cannot be read
   */
  public Secrets withConfigServerKey(Function<String, @Nullable String> settings) {
    return new Secrets(Stream.concat(keys.stream(), configServerKey(settings).stream()).toList());
  }

  /** {@return whether there is no key} */
  public boolean isEmpty() {
    return keys.isEmpty();
  }

  /**
   * {@return whether a text is an encrypted value or contains one}
   *
   * @param text any text
   */
  public static boolean isEncrypted(String text) {
    return hasPrefix(text) && Documents.ENCRYPTED.matcher(text).find();
  }

  private static boolean hasPrefix(String text) {
    return text.contains(Jwe.PREFIX) || text.contains(ConfigServerKey.PREFIX);
  }

  /**
   * {@return the text with the secret in place of each encrypted value}
   *
   * @param text any text. White space around a single encrypted value is ignored
   * @throws DecryptionException if a value is damaged, or if no key fits
   */
  public String decrypt(String text) {
    return decrypt(text, secret -> secret);
  }

  /**
   * {@return the text with a replacement for each encrypted value}
   *
   * @param text any text. White space around a single encrypted value is ignored
   * @param replacement gets each secret, for example to escape it or to encrypt it again
   * @throws DecryptionException if a value is damaged, or if no key fits
   */
  public String decrypt(String text, UnaryOperator<String> replacement) {
    return Documents.ENCRYPTED
        .matcher(Documents.isEncryptedAsAWhole(text) ? text.strip() : text)
        .replaceAll(found -> Matcher.quoteReplacement(replacement.apply(secretOf(found.group()))));
  }

  /**
   * {@return the document with a replacement for each encrypted value} In JSON, YAML and
   * properties, the replacement is escaped, and comments stay as they are.
   *
   * @param name decides the {@linkplain Documents#formatOf(String, byte[]) format}
   * @param document any data
   * @param replacement gets each secret
   * @throws DecryptionException if a value is damaged, or if no key fits
   * @throws DocumentSyntaxException if a document with an encrypted value is broken
   */
  public byte[] decrypt(String name, byte[] document, UnaryOperator<String> replacement) {
    try {
      return SavedText.edit(
          document,
          text ->
              hasPrefix(text)
                  ? DocumentStrings.replace(
                      Documents.checkedFormatOf(name, document),
                      text,
                      each -> decrypt(each, replacement))
                  : text);
    } catch (CharacterCodingException e) {
      throw new DecryptionException("Convert the document to UTF-8.");
    }
  }

  /** All failures of a key look alike, because their differences would help to attack AES-CBC. */
  private String secretOf(String value) {
    List<Key> candidates = keys.stream().filter(key -> value.startsWith(key.prefix())).toList();
    if (candidates.isEmpty()) {
      throw new DecryptionException(
          "This process has no key for %s values. See docs/recipes/secrets.md."
              .formatted(value.startsWith(Jwe.PREFIX) ? Jwe.PREFIX : ConfigServerKey.PREFIX));
    }
    return candidates.stream()
        .flatMap(key -> key.decrypt().apply(value).stream())
        .findFirst()
        .orElseThrow(
            () ->
                new DecryptionException(
                    "It is damaged, was encrypted for another key, or needs a newer build."));
  }
}
