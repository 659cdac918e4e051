package io.quorate.recipes.config.internal.secret;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.quorate.recipes.Codec;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/** The format of encrypted values: "jwe", and for each recipient "~" and a compact JWE. */
public final class Jwe {
  public static final String PREFIX = "jwe~";

  private Jwe() {}

  public static ECKey newKey() {
    try {
      return new ECKeyGenerator(Curve.P_256).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException("This JVM cannot generate a P-256 key.", e);
    }
  }

  public static ECKey parseKey(Path file, String json, boolean isPrivate) {
    String expected =
        file
            + ": Expected the "
            + (isPrivate ? "private" : "public")
            + " key from quorate config keygen";
    try {
      ECKey key = ECKey.parse(json);
      if (key.isPrivate() != isPrivate) {
        throw new IllegalArgumentException(expected + ", found the other key of the pair.");
      }
      return key;
    } catch (ParseException e) {
      // The cause can quote the key.
      throw new IllegalArgumentException(expected + ".");
    }
  }

  public static String encrypt(String secret, List<ECKey> recipients) {
    StringJoiner value = new StringJoiner("~", PREFIX, "");
    for (ECKey key : recipients) {
      JWEHeader header = new JWEHeader(JWEAlgorithm.ECDH_ES, EncryptionMethod.A256GCM);
      JWEObject message = new JWEObject(header, new Payload(Codec.TEXT.encode(secret)));
      try {
        message.encrypt(new ECDHEncrypter(key));
      } catch (JOSEException e) {
        throw new IllegalArgumentException("Cannot encrypt with this key. " + e.getMessage(), e);
      }
      value.add(message.serialize());
    }
    return value.toString();
  }

  /** Returns empty if the value is damaged or not meant for this key. */
  public static Optional<String> decrypt(String value, ECKey key) {
    for (String part : value.substring(PREFIX.length()).split("~", -1)) {
      try {
        JWEObject message = JWEObject.parse(part);
        // A compressed message could fill the memory.
        if (message.getHeader().getCompressionAlgorithm() == null) {
          message.decrypt(new ECDHDecrypter(key));
          return Optional.of(Codec.TEXT.decode(message.getPayload().toBytes()));
        }
      } catch (ParseException | JOSEException | RuntimeException e) {
        // Another part can be meant for this key.
      }
    }
    return Optional.empty();
  }
}
