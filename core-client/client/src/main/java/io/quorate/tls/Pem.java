package io.quorate.tls;

import io.quorate.text.SavedText;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys in the text format of RFC 7468. Error messages never include
 * the file's contents.
 */
final class Pem {
  private static final String BEGIN = "-----BEGIN ";
  private static final Pattern BLOCK =
      Pattern.compile(BEGIN + "([A-Z0-9 ]{1,40})-----(.*?)-----END \\1-----", Pattern.DOTALL);

  private static final Pattern ENCRYPTION =
      Pattern.compile("DEK-Info: *([A-Z0-9-]+),(\\p{XDigit}+)");

  private final List<MatchResult> blocks;

  Pem(byte[] file) throws GeneralSecurityException {
    String text = SavedText.decode(file);
    blocks = BLOCK.matcher(text).results().toList();
    if (blocks.size() != text.split(BEGIN, -1).length - 1) {
      throw new GeneralSecurityException("a PEM block is incomplete");
    }
  }

  /** Returns whether this class reads the file. It does not read key stores. */
  static boolean isPem(byte[] file) {
    return SavedText.decode(file).contains(BEGIN);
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
    for (String block : SavedText.decode(file).split("(?=" + BEGIN + ")", -1)) {
      try {
        intact.addAll(new Pem(block.getBytes(StandardCharsets.UTF_8)).certificates());
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        // The caller knows that the file is damaged.
      }
    }
    return intact;
  }

  /** Returns the first private key, decrypted, for {@link #toKey}. */
  byte[] key(char[] password) throws GeneralSecurityException {
    MatchResult block =
        blocks.stream()
            .filter(each -> each.group(1).endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(
                () -> new GeneralSecurityException("it contains no private key in PEM format"));
    Matcher encryption = ENCRYPTION.matcher(block.group(2));
    if (encryption.find()) {
      return KeyEncryption.decryptTraditional(
          encryption.group(1),
          HexFormat.of().parseHex(encryption.group(2)),
          decode(block.group(2).substring(encryption.end())),
          password);
    }
    return switch (block.group(1)) {
      case "ENCRYPTED PRIVATE KEY" -> KeyEncryption.decryptPkcs8(decode(block), password);
      case "OPENSSH PRIVATE KEY" ->
          throw new GeneralSecurityException(
              "it contains an OPENSSH PRIVATE KEY. Convert a copy with: ssh-keygen -p -m PKCS8 -f"
                  + " COPY");
      default -> decode(block);
    };
  }

  private static byte[] decode(MatchResult block) throws GeneralSecurityException {
    return decode(block.group(2));
  }

  private static byte[] decode(String base64) throws GeneralSecurityException {
    try {
      return Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("a PEM block is not valid Base64");
    }
  }

  /**
   * Parses a private key of the same type as {@code publicKey}. An {@code RSA PRIVATE KEY} or an
   * {@code EC PRIVATE KEY}, which cert-manager writes by default, lacks the algorithm that PKCS #8
   * has in its second field. It is the first field of the public key.
   */
  static PrivateKey toKey(byte[] key, PublicKey publicKey) throws GeneralSecurityException {
    List<Der> fields = Der.fieldsOf(key);
    if (fields.size() < 2) {
      throw new GeneralSecurityException("the key is damaged");
    }
    byte[] pkcs8 =
        fields.get(1).tag == Der.SEQUENCE
            ? key
            : new Der(
                    Der.SEQUENCE,
                    new Der(Der.INTEGER, new byte[1]).encoded(),
                    Der.fieldsOf(publicKey.getEncoded()).get(0).encoded(),
                    new Der(Der.OCTET_STRING, key).encoded())
                .encoded();
    return KeyFactory.getInstance(publicKey.getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }
}
