package io.quorate.recipes.config.internal.secret;

import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.disk.KeyFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.security.crypto.encrypt.BytesEncryptor;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.security.crypto.encrypt.RsaAlgorithm;
import org.springframework.security.crypto.encrypt.RsaSecretEncryptor;

/** Decrypts the values of Spring Cloud Config Server, with its library and its settings. */
public final class ConfigServerKey {
  public static final String PREFIX = "{cipher}";

  private static final String DEFAULT_SALT = "deadbeef";
  private static final Pattern SELECTOR = Pattern.compile("\\G\\{(\\w++):([^{}]*+)}");

  /** PKCS #8 for RSA without the key. The gaps are the total length and that of the key. */
  private static final String PKCS8_HEADER = "3082%04x020100300d06092a864886f70d01010105000482%04x";

  private static final int PKCS8_OVERHEAD = 22;

  private interface Decryptor {
    byte[] decrypt(String text, Map<String, String> selectors) throws GeneralSecurityException;
  }

  private final Decryptor decryptor;

  private ConfigServerKey(Decryptor decryptor) {
    this.decryptor = decryptor;
  }

  /** Returns empty if the settings have no key. */
  public static Optional<ConfigServerKey> of(Function<String, @Nullable String> settings) {
    BinaryOperator<String> setting =
        (name, otherwise) ->
            Objects.requireNonNullElse(settings.apply("encrypt." + name), otherwise);
    String location = setting.apply("key-store.location", "");
    String key = setting.apply("key", "");
    if (location.isBlank() && key.isBlank()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ConfigServerKey(
              location.isBlank()
                  ? Decryptors.ofText(key, setting.apply("salt", DEFAULT_SALT))
                  : Decryptors.ofStore(location, setting)));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "Cannot load the key of the settings encrypt.*: " + e.getMessage(), e);
    } catch (NoClassDefFoundError e) {
      throw new IllegalStateException(
          "The settings encrypt.* need the library"
              + " org.springframework.security:spring-security-crypto. Add it to the dependencies"
              + " of the application.",
          e);
    }
  }

  /** Only this class refers to the optional library, so the JVM needs it only if there is a key. */
  private static final class Decryptors {
    static Decryptor ofText(String key, String salt) throws GeneralSecurityException {
      if (!key.contains("RSA PRIVATE KEY")) {
        BytesEncryptor aes = Encryptors.standard(key, salt);
        return (text, selectors) -> aes.decrypt(HexFormat.of().parseHex(text));
      }
      // The JDK reads only PKCS #8, and the library's own parser needs Bouncy Castle.
      byte[] pkcs1 =
          Base64.getMimeDecoder().decode(key.replaceAll("(BEGIN|END) RSA PRIVATE KEY", ""));
      String pkcs8 =
          PKCS8_HEADER.formatted(pkcs1.length + PKCS8_OVERHEAD, pkcs1.length)
              + HexFormat.of().formatHex(pkcs1);
      PrivateKey parsed =
          KeyFactory.getInstance("RSA")
              .generatePrivate(new PKCS8EncodedKeySpec(HexFormat.of().parseHex(pkcs8)));
      BytesEncryptor rsa = new RsaSecretEncryptor(new KeyPair(null, parsed));
      return (text, selectors) -> rsa.decrypt(Base64.getDecoder().decode(text));
    }

    static Decryptor ofStore(String location, BinaryOperator<String> setting)
        throws GeneralSecurityException, IOException {
      String password = setting.apply("key-store.password", "");
      KeyStore store = KeyStore.getInstance(setting.apply("key-store.type", "jks"));
      store.load(new ByteArrayInputStream(KeyFiles.read(location)), password.toCharArray());
      String alias = setting.apply("key-store.alias", "");
      String secret = setting.apply("key-store.secret", password);
      RsaAlgorithm algorithm =
          RsaAlgorithm.valueOf(setting.apply("rsa.algorithm", "default").toUpperCase(Locale.ROOT));
      String salt = setting.apply("rsa.salt", DEFAULT_SALT);
      boolean strong = Boolean.parseBoolean(setting.apply("rsa.strong", "false"));
      return (text, selectors) -> {
        Key key =
            store.getKey(
                selectors.getOrDefault("key", alias),
                selectors.getOrDefault("secret", secret).toCharArray());
        return new RsaSecretEncryptor(new KeyPair(null, (PrivateKey) key), algorithm, salt, strong)
            .decrypt(Base64.getDecoder().decode(text));
      };
    }
  }

  /** Returns empty if the value is damaged or not meant for this key. */
  public Optional<String> decrypt(String value) {
    Matcher selector = SELECTOR.matcher(value.substring(PREFIX.length()));
    Map<String, String> selectors = new HashMap<>();
    selector.results().forEach(each -> selectors.put(each.group(1), each.group(2)));
    try {
      // AES-CBC accepts one of 256 wrong keys. The strict decoder refuses their random output.
      return Optional.of(Codec.TEXT.decode(decryptor.decrypt(selector.replaceAll(""), selectors)));
    } catch (GeneralSecurityException | RuntimeException e) {
      return Optional.empty();
    }
  }
}
