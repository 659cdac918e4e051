package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.client.AuthFailedException;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Passwords, tokens, roles and limits of native clients. */
@Tag("slow")
class LoginTest extends SecurityFixture {
  private static final String ISSUER = "https://kubernetes.default.svc";

  private Path users(String... lines) throws IOException {
    return Files.write(directory.resolve("users"), List.of(lines));
  }

  private static String password(String name, String password) {
    return Users.passwordLine(name, password, 10);
  }

  private List<String> identities(QuorateClientBuilder builder) throws InterruptedException {
    return ensemble.client(builder).whoAmI().stream().map(Identity::toString).toList();
  }

  @Tag("smoke")
  @Test
  void password_givesAnIdentity_andTheFileIsReadAgain() throws Exception {
    start(1, "auth.users.file", users("# people", password("ann", "a:b c")));
    assertThat(identities(builder().password("ann", "a:b c")))
        .containsExactly("ip:127.0.0.1", "user:ann");
    assertRefused(builder().password("ann", "a:b"), "the user name or the password is wrong");
    assertRefused(builder().password("bob", "a:b c"), "the user name or the password is wrong");

    users(password("bob", "new"));
    assertThat(identities(builder().password("bob", "new"))).contains("user:bob");
    assertRefused(builder().password("ann", "a:b c"), "the user name or the password is wrong");
  }

  @Test
  void renewedToken_isUsedForTheNextConnection() throws Exception {
    start(
        3,
        "auth.users.file",
        users(Users.tokenLine("app", "first")),
        "auth.required",
        "on",
        "auth.open.root",
        "on");
    Path token = Files.writeString(directory.resolve("token"), "first\n");
    QuorateClient client = ensemble.client(builder().tokenFile(token));
    client.create("/a", null, CreateOptions.of(CreateMode.EPHEMERAL).withAcl(Acl.CREATOR_ALL));

    users(Users.tokenLine("app", "second"));
    Files.writeString(token, "second\n");
    for (int id : ensemble.ids()) {
      ensemble.restart(id);
      ensemble.awaitServing();
    }

    client.set("/a", new byte[1]);
    assertRefused(builder().credential("token", "first"), "the token is not in auth.users.file");
  }

  private static JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(ISSUER)
        .audience("quorate")
        .subject("system:serviceaccount:shop:billing")
        .expirationTime(Date.from(Instant.now().plusSeconds(3_600)));
  }

  private QuorateClientBuilder signed(ECKey key, JWTClaimsSet.Builder claims) throws JOSEException {
    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
    token.sign(new ECDSASigner(key));
    return builder().credential("token", token.serialize());
  }

  @Test
  void serviceAccountToken_countsOnlyWithSignatureIssuerAudienceAndExpiry() throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    Path keys = Files.writeString(directory.resolve("jwks"), new JWKSet(key).toString());
    start(1, "auth.jwt.keys", keys, "auth.jwt.issuer", ISSUER);

    assertThat(identities(signed(key, claims())))
        .contains("user:system:serviceaccount:shop:billing");
    assertRefused(
        signed(key, claims().expirationTime(Date.from(Instant.now().minusSeconds(600)))),
        "Expired JWT");
    assertRefused(signed(key, claims().expirationTime(null)), "signed but not valid");
    assertRefused(signed(key, claims().audience("vault")), "signed but not valid");
    assertRefused(signed(key, claims().issuer("other")), "signed but not valid");
    assertRefused(
        signed(new ECKeyGenerator(Curve.P_256).generate(), claims()),
        "no key in auth.jwt.keys has signed it");
    assertRefused(
        builder().credential("token", new PlainJWT(claims().build()).serialize()),
        "no key in auth.jwt.keys has signed it");
  }

  @Test
  void sourcesOfIdentities_neverProveTheSameIdentity() throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    Path keys = Files.writeString(directory.resolve("jwks"), new JWKSet(key).toString());
    startWithTls(
        "auth.jwt.keys",
        keys,
        "auth.jwt.issuer",
        ISSUER,
        "auth.users.file",
        users(password("ann", "secret")),
        "auth.admins",
        "user:ann");
    List<String> proven = new ArrayList<>();
    for (String name : List.of("ann", "jwt:ann", "user:ann", "127.0.0.1", "CN=ann")) {
      proven.addAll(identities(signed(key, claims().subject(name)).tls(trustOnly())));
    }
    proven.addAll(identities(builder().tls(certificate("ann"))));
    for (String scheme : List.of("digest", "user", "x509", "sasl", "ip", "super", "role")) {
      proven.addAll(identities(builder().tls(trustOnly()).credential(scheme, "ann:secret")));
    }
    proven.removeIf("ip:127.0.0.1"::equals);

    assertThat(proven)
        .containsExactly(
            "user:jwt:ann",
            "user:jwt:jwt:ann",
            "user:jwt:user:ann",
            "user:jwt:127.0.0.1",
            "user:jwt:CN=ann",
            "x509:CN=ann",
            "digest:ann:x");
    assertThatThrownBy(() -> password("jwt:ann", "secret")).hasMessageContaining("expected a name");
  }

  /** All certificates that name their owner only in an extension would share one identity. */
  @Test
  void certificateWithoutASubject_givesNoIdentity() throws Exception {
    startWithTls();
    Path nameless = authority.issue(directory.resolve("nameless"), "", "billing.shop");
    assertThat(identities(builder().tls(nameless))).containsExactly("ip:127.0.0.1");
  }

  @Test
  void clientWithoutIdentity_getsNoSessionIfOneIsRequired() throws Exception {
    startWithTls("auth.required", "on", "auth.open.root", "on");
    QuorateClientBuilder invented =
        builder().tls(trustOnly()).credential("digest", "root:invented");
    QuorateClient anonymous = ensemble.client(invented.requestTimeout(Duration.ofMillis(300)));
    Await.until("the refusal", () -> anonymous.describeConnection().contains("AUTH_FAILED"));

    assertThatThrownBy(() -> anonymous.create("/a", null))
        .isInstanceOf(AuthFailedException.class)
        .hasMessageContaining("this server requires an identity (x509 or sasl or user)");
    assertThat(ensemble.server(1).status().sessions()).isZero();
    assertThat(identities(builder().tls(certificate("app")))).contains("x509:CN=app");
  }

  @Test
  void roles_decideAboutQuotasAndForeignZnodes() throws Exception {
    startWithTls(
        "auth.viewers",
        "x509:CN=viewer",
        "auth.operators",
        "x509:CN=operator",
        "auth.admins",
        "x509:CN=admin");
    QuorateClient viewer = ensemble.client(builder().tls(certificate("viewer")));
    QuorateClient operator = ensemble.client(builder().tls(certificate("operator")));
    QuorateClient admin = ensemble.client(builder().tls(certificate("admin")));
    viewer.create("/app", null);
    viewer.create("/private", null, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    operator.create("/zookeeper/quota/app", null);
    String limits = "/zookeeper/quota/app/zookeeper_limits";
    byte[] hard = "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=5".getBytes(UTF_8);

    assertThatThrownBy(() -> viewer.create(limits, hard)).isInstanceOf(NoAuthException.class);
    operator.create(limits, hard);
    assertThatThrownBy(() -> operator.get("/private")).isInstanceOf(NoAuthException.class);
    admin.set("/private", new byte[1]);
  }

  @Test
  void plantedSecrets_appearNowhere() throws Exception {
    String secret = "pl4nted";
    Path audit = directory.resolve("audit/audit.log");
    Path users =
        users(password("ann", secret + "-password"), Users.tokenLine("app", secret + "-token"));
    Object[] secrets = {
      "auth.users.file",
      users,
      "audit.file",
      audit,
      "audit.reads",
      "on",
      "admin.port",
      0,
      "peer.secret",
      secret + "-of-the-peers",
      "tls.password",
      secret + "-key",
      "auth.super.digest",
      Identity.digest("root", secret + "-super").id()
    };
    startWithTls(secrets);
    StringBuilder seen =
        new StringBuilder(ServerConfig.of(secrets).toText() + ServerConfig.of(secrets));

    QuorateClient client =
        ensemble.client(
            builder()
                .tls(trustOnly())
                .password("ann", secret + "-password")
                .credential("digest", "root:" + secret + "-super"));
    client.create(
        "/a", (secret + "-data").getBytes(UTF_8), CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));
    seen.append(client.whoAmI()).append(client.get("/a").stat());
    ensemble.client(builder().tls(trustOnly()).credential("token", secret + "-token")).sync();
    for (QuorateClientBuilder wrong :
        List.of(
            builder().tls(trustOnly()).password("ann", secret + "-wrong"),
            builder().tls(trustOnly()).password(secret + "-as-name", "x"),
            builder().tls(trustOnly()).credential("token", secret + "-wrong"),
            builder().password("ann", secret + "-in-plain-text"))) {
      seen.append(catchThrowable(() -> wrong.spi().statusAsync(address()).get()));
    }
    Files.writeString(users, "ann " + secret + "-without-a-hash", StandardOpenOption.APPEND);
    ensemble.client(builder().tls(trustOnly()).password("ann", secret + "-password")).sync();
    for (String page : List.of("/metrics", "/status", "/live", "/ready")) {
      seen.append(
          exchange(
              trustOnly(),
              ensemble.server(1).running().adminAddress(),
              "GET " + page + " HTTP/1.1\r\n\r\n"));
    }
    ensemble.clients().close();
    ensemble.stop(1);
    seen.append(log.text()).append(Files.readString(audit));

    assertThat(seen)
        .contains(
            "user:ann",
            "the user name or the password is wrong",
            "users:3: expected a name",
            "quorate_server_")
        .doesNotContain(secret, HexFormat.of().formatHex(secret.getBytes(UTF_8)))
        .doesNotContain(Identity.digest("root", secret + "-super").id())
        .doesNotContain(Files.readAllLines(directory.resolve("server/tls.key")).get(2));
  }
}
