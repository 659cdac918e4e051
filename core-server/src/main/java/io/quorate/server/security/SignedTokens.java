package io.quorate.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.quorate.data.Identity;
import io.quorate.tls.Reloadable;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies JSON Web Tokens (RFC 7519), such as those of Kubernetes service accounts. Thread-safe.
 */
final class SignedTokens {
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  /**
   * Reads the public keys.
   *
   * @throws IllegalArgumentException if the file is invalid
   */
  SignedTokens(Path keys, @Nullable String issuer, String audience) {
    JWKSet set;
    try {
      set = JWKSet.parse(new String(Reloadable.read(keys), UTF_8)).toPublicJWKSet();
    } catch (ParseException | NullPointerException e) { // the library throws the second for "null"
      throw new IllegalArgumentException(
          keys + ": expected public keys as a JSON Web Key Set, found something else");
    }
    Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
    algorithms.addAll(JWSAlgorithm.Family.EC);
    processor.setJWSKeySelector(
        new JWSVerificationKeySelector<>(algorithms, new ImmutableJWKSet<>(set)));
    processor.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(
            audience, new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("sub", "exp")));
  }

  /** Returns the identity of the token's subject. */
  Identity verify(String token) throws LoginRefusedException {
    try {
      JWTClaimsSet claims = processor.process(SignedJWT.parse(token), null);
      if (claims.getSubject() == null
          || claims.getSubject().isEmpty()
          || claims.getExpirationTime() == null) {
        throw new LoginRefusedException("the token has no subject or no expiry");
      }
      return new Identity(Identity.USER, claims.getSubject());
    } catch (BadJWTException e) {
      throw new LoginRefusedException("the token is signed but not valid: " + e.getMessage());
    } catch (ParseException | BadJOSEException | JOSEException | RuntimeException e) {
      // These messages could quote the token.
      throw new LoginRefusedException(
          "the token is unknown, and no key in auth.jwt.keys has signed it");
    }
  }
}
