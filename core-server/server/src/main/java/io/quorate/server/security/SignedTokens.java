package io.quorate.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.quorate.data.Identity;
import io.quorate.server.config.AuthConfig;
import io.quorate.text.SavedText;
import io.quorate.tls.Reloadable;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies JSON Web Tokens (RFC 7519), such as those of Kubernetes service accounts. Thread-safe.
 */
final class SignedTokens {
  private static final String SERVICE_ACCOUNT = "system:serviceaccount:";

  /** A processor for each key, because a proof has to know the key that it depends on. */
  private final Reloadable<Map<JWK, DefaultJWTProcessor<SecurityContext>>> keys;

  /**
   * Reads the public keys. If the file becomes invalid later, only its valid keys count.
   *
   * @throws IllegalArgumentException if the file is invalid
   */
  SignedTokens(Path file, AuthConfig config) {
    keys =
        new Reloadable<>(
            List.of(file),
            () -> processors(allKeys(file), config),
            previous -> processors(validKeys(file), config));
  }

  Reloadable<?> file() {
    return keys;
  }

  private static List<JWK> allKeys(Path file) {
    try {
      return JWKSet.parse(SavedText.decode(Reloadable.read(file))).getKeys();
    } catch (ParseException | NullPointerException e) { // the library throws the second for "null"
      throw new IllegalArgumentException(
          file + ": expected public keys as a JSON Web Key Set, found something else");
    }
  }

  private static List<JWK> validKeys(Path file) {
    List<Map<String, Object>> entries;
    try {
      Map<String, Object> set = JSONObjectUtils.parse(SavedText.decode(Reloadable.read(file)));
      entries = List.of(JSONObjectUtils.getJSONObjectArray(set, "keys"));
    } catch (ParseException | IllegalArgumentException | NullPointerException e) {
      return List.of();
    }
    List<JWK> valid = new ArrayList<>();
    for (Map<String, Object> entry : entries) {
      try {
        valid.add(JWK.parse(entry));
      } catch (ParseException | RuntimeException e) {
        // The library throws both for a damaged key. The status shows that the file is invalid.
      }
    }
    return valid;
  }

  private static Map<JWK, DefaultJWTProcessor<SecurityContext>> processors(
      List<JWK> keys, AuthConfig config) {
    Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
    algorithms.addAll(JWSAlgorithm.Family.EC);
    Map<JWK, DefaultJWTProcessor<SecurityContext>> processors = new LinkedHashMap<>();
    for (JWK key : new JWKSet(keys).toPublicJWKSet().getKeys()) {
      DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
      processor.setJWSKeySelector(
          new JWSVerificationKeySelector<>(algorithms, new ImmutableJWKSet<>(new JWKSet(key))));
      processor.setJWTClaimsSetVerifier(
          new DefaultJWTClaimsVerifier<>(
              config.jwtAudience(),
              new JWTClaimsSet.Builder().issuer(config.jwtIssuer()).build(),
              Set.of("sub", "exp")));
      processors.put(key, processor);
    }
    return processors;
  }

  /** Verifies a token with the present contents of the file. */
  Proof verify(String token) throws LoginRefusedException {
    for (var key : keys.refresh().entrySet()) {
      try {
        return proof(key.getKey(), key.getValue().process(SignedJWT.parse(token), null));
      } catch (BadJWTException e) {
        throw new LoginRefusedException("the token is signed but not valid: " + e.getMessage());
      } catch (ParseException | BadJOSEException | JOSEException | RuntimeException e) {
        // Another key may fit. These messages could quote the token.
      }
    }
    throw new LoginRefusedException(
        "the token is unknown, and no key in auth.jwt.keys has signed it");
  }

  private Proof proof(JWK key, JWTClaimsSet claims) throws LoginRefusedException {
    String subject = claims.getSubject();
    // The log stores identities in UTF-8, where all unpaired surrogates become the same character.
    if (subject == null || !subject.matches("[^\\p{Cc}\\p{Cs}]+")) {
      throw new LoginRefusedException("the token has no printable subject");
    }
    if (claims.getExpirationTime() == null) {
      throw new LoginRefusedException("the token has no expiry");
    }
    Instant expiry = claims.getExpirationTime().toInstant();
    Proof proof = new Proof(identity(subject), () -> lapse(key, expiry));
    String lapse = proof.lapse().get(); // the library accepts a token for another minute
    if (lapse != null) {
      throw new LoginRefusedException(lapse);
    }
    return proof;
  }

  /** Both forms contain a colon, which no name in {@code auth.users.file} has. */
  private static Identity identity(String subject) {
    return new Identity(
        Identity.USER, subject.startsWith(SERVICE_ACCOUNT) ? subject : "jwt:" + subject);
  }

  private @Nullable String lapse(JWK key, Instant expiry) {
    if (!Instant.now().isBefore(expiry)) {
      return "the token expired at " + expiry;
    }
    return keys.get().containsKey(key) ? null : "the token's key is no longer in auth.jwt.keys";
  }
}
