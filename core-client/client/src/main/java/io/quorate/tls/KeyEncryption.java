package io.quorate.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys as OpenSSL encrypts them. Java 17 has the ciphers, but reads only some of
 * their combinations, and not the default of {@code openssl req -newkey}.
 */
final class KeyEncryption {
  // Object identifiers of RFC 8018.
  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";
  private static final String HMAC_SHA1 = "2a864886f70d0207";
  private static final Map<String, String> DIGESTS =
      Map.of(
          HMAC_SHA1,
          "SHA1",
          "2a864886f70d0208",
          "SHA224",
          "2a864886f70d0209",
          "SHA256",
          "2a864886f70d020a",
          "SHA384",
          "2a864886f70d020b",
          "SHA512");

  /**
   * @param oid its identifier in PKCS #8
   * @param label its name in the header {@code DEK-Info}
   */
  private record BlockCipher(String oid, String label, String algorithm, int keyBytes) {}

  private static final List<BlockCipher> CIPHERS =
      List.of(
          new BlockCipher("2a864886f70d0307", "DES-EDE3-CBC", "DESede", 24),
          new BlockCipher("608648016503040102", "AES-128-CBC", "AES", 16),
          new BlockCipher("608648016503040116", "AES-192-CBC", "AES", 24),
          new BlockCipher("60864801650304012a", "AES-256-CBC", "AES", 32));

  private static final int TRADITIONAL_SALT_BYTES = 8;

  /** The limit of the JDK's key stores. A damaged number could stall a server's start for hours. */
  private static final int ROUNDS_MAX = 5_000_000;

  private KeyEncryption() {}

  /** Decrypts an {@code ENCRYPTED PRIVATE KEY}. */
  static byte[] decryptPkcs8(byte[] encrypted, char[] password) throws GeneralSecurityException {
    requirePassword(password);
    List<Der> info = Der.fieldsOf(encrypted);
    List<Der> scheme = field(info, 0).fields();
    if (!field(scheme, 0).hex().equals(PBES2)) {
      var unused = rounds(field(scheme, 1).fields());
      return decryptOlderScheme(encrypted, password);
    }
    List<Der> derivation = field(field(scheme, 1).fields(), 0).fields();
    List<Der> encryption = field(field(scheme, 1).fields(), 1).fields();
    if (!field(derivation, 0).hex().equals(PBKDF2)) {
      throw unsupported();
    }
    // The salt and the rounds, then optionally the length of the key, then optionally the digest.
    List<Der> parameters = field(derivation, 1).fields();
    byte[] salt = field(parameters, 0).content;
    int rounds = rounds(parameters);
    List<Der> last = field(parameters, parameters.size() - 1).fields();
    String digest = DIGESTS.get(last.isEmpty() ? HMAC_SHA1 : last.get(0).hex());
    if (digest == null) {
      throw unsupported();
    }
    BlockCipher cipher = cipher(BlockCipher::oid, field(encryption, 0).hex());
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest)
            .generateSecret(new PBEKeySpec(password, salt, rounds, cipher.keyBytes() * Byte.SIZE))
            .getEncoded();
    return decrypt(cipher, key, field(encryption, 1).content, field(info, 1).content);
  }

  /** The parameters of each scheme begin with the salt and the rounds. */
  private static int rounds(List<Der> parameters) throws GeneralSecurityException {
    BigInteger rounds = new BigInteger(1, field(parameters, 1).content);
    if (rounds.signum() == 0 || rounds.compareTo(BigInteger.valueOf(ROUNDS_MAX)) > 0) {
      throw new GeneralSecurityException(
          "the key's encryption has %d rounds instead of 1 to %d".formatted(rounds, ROUNDS_MAX));
    }
    return rounds.intValue();
  }

  /** Decrypts a key with a scheme of PKCS #5 version 1.5 or of PKCS #12. */
  private static byte[] decryptOlderScheme(byte[] encrypted, char[] password)
      throws GeneralSecurityException {
    try {
      EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encrypted);
      Cipher cipher = Cipher.getInstance(info.getAlgName());
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password)),
          info.getAlgParameters());
      return finish(cipher, info.getEncryptedData());
    } catch (IOException | NoSuchAlgorithmException e) {
      throw unsupported();
    }
  }

  /** Decrypts a key with the header {@code DEK-Info: LABEL,IV}. */
  static byte[] decryptTraditional(String label, byte[] iv, byte[] encrypted, char[] password)
      throws GeneralSecurityException {
    requirePassword(password);
    BlockCipher cipher = cipher(BlockCipher::label, label);
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    for (byte[] block = {}; key.size() < cipher.keyBytes(); key.writeBytes(block)) {
      md5.update(block);
      md5.update(new String(password).getBytes(UTF_8));
      block = md5.digest(Arrays.copyOf(iv, TRADITIONAL_SALT_BYTES));
    }
    return decrypt(cipher, key.toByteArray(), iv, encrypted);
  }

  private static byte[] decrypt(BlockCipher type, byte[] key, byte[] iv, byte[] encrypted)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance(type.algorithm() + "/CBC/PKCS5Padding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(key, 0, type.keyBytes(), type.algorithm()),
        new IvParameterSpec(iv));
    return finish(cipher, encrypted);
  }

  private static byte[] finish(Cipher cipher, byte[] encrypted) throws GeneralSecurityException {
    String wrong = "the password does not decrypt the key";
    byte[] plain;
    try {
      plain = cipher.doFinal(encrypted);
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException(wrong, e);
    }
    if (Der.fieldsOf(plain).isEmpty()) { // a wrong password can give a valid padding
      throw new GeneralSecurityException(wrong);
    }
    return plain;
  }

  private static BlockCipher cipher(Function<BlockCipher, String> name, String wanted)
      throws GeneralSecurityException {
    return CIPHERS.stream()
        .filter(cipher -> name.apply(cipher).equals(wanted))
        .findFirst()
        .orElseThrow(KeyEncryption::unsupported);
  }

  private static Der field(List<Der> fields, int index) throws GeneralSecurityException {
    if (index >= fields.size()) {
      throw new GeneralSecurityException("the encrypted key is damaged");
    }
    return fields.get(index);
  }

  private static void requirePassword(char[] password) throws GeneralSecurityException {
    if (password.length == 0) {
      throw new GeneralSecurityException(
          "the key is encrypted, and there is no password. Set tls.password or peer.tls.password on"
              + " a server, or decrypt the key with: openssl pkey -in OLD.key -out NEW.key");
    }
  }

  private static GeneralSecurityException unsupported() {
    return new GeneralSecurityException(
        "the key's encryption is not supported. Convert the key with: openssl pkcs8 -topk8 -v2"
            + " aes-256-cbc -in OLD.key -out NEW.key");
  }
}
