package io.quorate.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads certificates and private keys in the text format of RFC 7468. Error messages never include
 * the file's contents.
 */
final class Pem {
  private static final String BEGIN = "-----BEGIN ";
  private static final Pattern BLOCK =
      Pattern.compile(BEGIN + "([A-Z0-9 ]{1,40})-----(.*?)-----END \\1-----", Pattern.DOTALL);

  // Tags of DER (X.690).
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] INTEGER_ZERO = {0x02, 1, 0};

  private final List<MatchResult> blocks;

  Pem(byte[] file) throws GeneralSecurityException {
    String text = new String(file, ISO_8859_1);
    blocks = BLOCK.matcher(text).results().toList();
    if (blocks.size() != text.split(BEGIN, -1).length - 1) {
      throw new GeneralSecurityException("a PEM block is incomplete");
    }
  }

  static boolean isPem(byte[] file) {
    return new String(file, ISO_8859_1).contains(BEGIN);
  }

  /** Returns the certificates in the order of the file. */
  List<X509Certificate> certificates() throws GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<X509Certificate> certificates = new ArrayList<>();
    for (MatchResult block : blocks) {
      if (block.group(1).equals("CERTIFICATE")) {
        certificates.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(decode(block))));
      }
    }
    return certificates;
  }

  /** Returns the certificates of a damaged file that can still be read. */
  static List<X509Certificate> intactCertificates(byte[] file) {
    List<X509Certificate> intact = new ArrayList<>();
    for (String block : new String(file, ISO_8859_1).split("(?=" + BEGIN + ")", -1)) {
      try {
        intact.addAll(new Pem(block.getBytes(ISO_8859_1)).certificates());
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        // The caller knows that the file is damaged.
      }
    }
    return intact;
  }

  /** Returns the first private key, which must be of the same type as {@code publicKey}. */
  PrivateKey key(PublicKey publicKey, char[] password)
      throws GeneralSecurityException, IOException {
    MatchResult block =
        blocks.stream()
            .filter(each -> each.group(1).endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> new GeneralSecurityException("it contains no private key"));
    if (block.group(2).contains("Proc-Type:")) {
      throw new GeneralSecurityException(
          "the key has OpenSSL's obsolete encryption; convert it with openssl pkcs8 -topk8");
    }
    PKCS8EncodedKeySpec pkcs8 =
        switch (block.group(1)) {
          case "PRIVATE KEY" -> new PKCS8EncodedKeySpec(decode(block));
          case "ENCRYPTED PRIVATE KEY" -> decrypt(decode(block), password);
          default -> toPkcs8(decode(block), publicKey);
        };
    return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(pkcs8);
  }

  private static byte[] decode(MatchResult block) throws GeneralSecurityException {
    try {
      return Base64.getDecoder().decode(block.group(2).replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("a PEM block is not valid Base64");
    }
  }

  private static PKCS8EncodedKeySpec decrypt(byte[] encrypted, char[] password)
      throws GeneralSecurityException, IOException {
    EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encrypted);
    AlgorithmParameters parameters = info.getAlgParameters();
    // Java 17 names the cipher of PBES2 only in the text of its parameters.
    String algorithm =
        info.getAlgName().equals("PBES2") ? String.valueOf(parameters) : info.getAlgName();
    Cipher cipher = Cipher.getInstance(algorithm);
    try {
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password)),
          parameters);
      return info.getKeySpec(cipher);
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException("the password does not decrypt the key", e);
    }
  }

  /**
   * Converts an {@code RSA PRIVATE KEY} or an {@code EC PRIVATE KEY}, which cert-manager writes by
   * default. PKCS #8 adds a version and the algorithm, which is the first field of the public key.
   */
  private static PKCS8EncodedKeySpec toPkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = info[1] >= 0 ? 2 : 2 + (info[1] & 0x7F);
    byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + (info[start + 1] & 0x7F));
    return new PKCS8EncodedKeySpec(der(SEQUENCE, INTEGER_ZERO, algorithm, der(OCTET_STRING, key)));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7F) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
