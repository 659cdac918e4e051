package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.recipes.config.internal.format.Documents;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PublicKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.encrypt.Encryptors;
import org.springframework.security.crypto.encrypt.RsaAlgorithm;
import org.springframework.security.crypto.encrypt.RsaSecretEncryptor;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import org.yaml.snakeyaml.Yaml;

/** Goal: a secret arrives unchanged in each format, and only with a fitting key. */
@Tag("slow")
class SecretsTest {
  private static final Path FILES = Path.of("src/test/resources/secrets");

  @TempDir Path directory;
  private TestKey key;

  @BeforeEach
  void createKey() throws IOException {
    key = TestKey.in(directory, "shop");
  }

  private String open(String name, String document) {
    return new String(
        Secrets.read(key.file()).decrypt(name, document.getBytes(UTF_8), each -> each), UTF_8);
  }

  /** spring-cloud/spring-cloud-config#794, #929 and #1243; voxpupuli/hiera-eyaml#219. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "abc=+",
        " \"a' \\u #: ${x} $1\\",
        "one\r\n two\n",
        "ü€😀\0\u2028",
        "0123",
        "{cipher}x"
      })
  void secret_survivesEachFormat(String secret) throws IOException {
    String value = key.encrypt(secret);
    assertThat(open("a.json", value + "\n")).isEqualTo(secret);
    assertThat(open("a.conf", "pass " + value + ";\n")).isEqualTo("pass " + secret + ";\n");

    ObjectMapper mapper = new ObjectMapper();
    assertThat(mapper.readTree(open("a", '"' + value + '"')).asText()).isEqualTo(secret);
    assertThat(
            mapper.readValue(
                open("a", "{\"😀\": [\"@\", 1], \"b\": \"x=@&\"}".replace("@", value)),
                Object.class))
        .isEqualTo(Map.of("😀", List.of(secret, 1), "b", "x=" + secret + "&"));

    String yaml =
        "\uFEFF# 😀 jwe~outdated\na: &a @ # note\nb: ['@', \"@\", @, *a]\nc: >\n  @\n\nd: 1\n";
    assertThat(new Yaml().<Object>load(open("a.yml", yaml.replace("@", value))))
        .isEqualTo(Map.of("a", secret, "b", Collections.nCopies(4, secret), "c", secret, "d", 1));

    String properties = "# jwe~outdated\\\na\\:b : @\r\nc=x\\\r\n  @\nd=1";
    assertThat(Documents.properties(open("a.properties", properties.replace("@", value))))
        .isEqualTo(Map.of("a:b", secret, "c", "x" + secret, "d", "1"));
  }

  /** Found by Jazzer. YAML takes most white space of Unicode for text. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a: @\u2003\n",
        "a: |-\n  @\u2003\n\n",
        "a: @\t# note\nb: 1",
        "a: |\n  @\t\n  \t\nb: 1"
      })
  void whiteSpaceAfterASecret_keepsItsMeaning(String yaml) throws IOException {
    String opened = open("a.yml", yaml.replace("@", "x " + key.encrypt("secret")));

    assertThat(new Yaml().<Object>load(opened))
        .isEqualTo(new Yaml().load(yaml.replace("@", "x secret")));
  }

  /** Found by Jazzer. The document was checked as UTF-8, and then read as ISO 8859-1. */
  @Test
  void replacementCharacter_isValidUtf8() {
    String yaml = "a: \uFFFD\u6100\nb: @\n";

    assertThat(open("a.yml", yaml.replace("@", key.encrypt("secret"))))
        .isEqualTo(yaml.replace("@", "\"secret\""));
  }

  /** Found by Jazzer. */
  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-8", "UTF-16"})
  void brokenProperties_areASyntaxError_inEachCharset(Charset charset) {
    byte[] document = ("a=\u00e4\\u12\nb=" + key.encrypt("secret")).getBytes(charset);

    assertThatThrownBy(
            () -> Secrets.read(key.file()).decrypt("a.properties", document, each -> each))
        .isInstanceOf(DocumentSyntaxException.class);
  }

  @Test
  void replacementCharacter_inJsonWithoutAnExtension_keepsTheSecretEscaped() {
    String json = "{\"a\":\"\uFFFD\",\"b\":\"@\"}";

    assertThat(open("db", json.replace("@", key.encrypt("x\",\"admin\":\"true"))))
        .isEqualTo(json.replace("@", "x\\\",\\\"admin\\\":\\\"true"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a.json", "a.yml", "a.properties"})
  void byteOrderMark_beforeAWhollyEncryptedValue_stays(String name) {
    assertThat(open(name, "\uFEFF" + key.encrypt("a: b"))).isEqualTo("\uFEFFa: b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"\1@\"", "\f\"@\""})
  void quotedTextThatIsNoJson_getsItsSecret(String text) {
    assertThat(open("a", text.replace("@", key.encrypt("secret"))))
        .isEqualTo(text.replace("@", "secret"));
  }

  @Test
  void eachRecipient_andNobodyElse_decrypts() throws IOException {
    TestKey second = TestKey.in(directory, "second");
    Path stranger = TestKey.in(directory, "stranger").file();
    String value = Recipients.read(List.of(key.publicFile(), second.publicFile())).encrypt("s");
    assertThat(Secrets.read(key.file()).decrypt(value)).isEqualTo("s");
    assertThat(Secrets.read(List.of(stranger, second.file())).decrypt(value)).isEqualTo("s");
    assertThatThrownBy(() -> Secrets.read(stranger).decrypt(value))
        .hasMessageContaining("another key");
    assertThatThrownBy(() -> Secrets.read(List.of()).decrypt(value)).hasMessageContaining("no key");
    assertThatThrownBy(() -> Secrets.read(key.publicFile())).hasMessageContaining("other key");
    assertThatThrownBy(() -> Recipients.read(key.file())).hasMessageContaining("other key");
  }

  @Test
  void damagedValue_isRefused_butSimilarTextStays() {
    String value = key.encrypt("secret");
    for (int length = 12; length < value.length(); length += 7) {
      String cut = value.substring(0, length);
      assertThatThrownBy(() -> open("a", cut)).isInstanceOf(DecryptionException.class);
    }
    assertThatThrownBy(() -> open("a.yml", "a: '{cipher}x'"))
        .isInstanceOf(DecryptionException.class);
    // adamkl/cloud-foundry-config-client#26
    assertThatThrownBy(() -> open("a.yml", "a: {cipher}x"))
        .isInstanceOf(DocumentSyntaxException.class);
    assertThat(open("a", "log ${cipher}s")).isEqualTo("log ${cipher}s");
  }

  /** The npm package jose made these two files. */
  @Test
  void valueOfAnotherImplementation_isRead() throws IOException {
    assertThat(
            Secrets.read(FILES.resolve("node.key"))
                .decrypt(Files.readString(FILES.resolve("node.txt"))))
        .isEqualTo("from Node.js");
  }

  private Path settings(String... lines) throws IOException {
    return Files.write(Files.createTempFile(directory, "key", ""), List.of(lines));
  }

  @Test
  void configServer_withSymmetricKeys() throws IOException {
    Secrets secrets =
        Secrets.read(
            List.of(
                settings("encrypt.key=wrong"),
                settings("encrypt.key=right", "encrypt.salt=cafe"),
                settings("encrypt.key=plain")));
    TextEncryptor server = Encryptors.text("right", "cafe");
    assertThat(secrets.decrypt("{cipher}" + Encryptors.text("plain", "deadbeef").encrypt("ü")))
        .isEqualTo("ü");
    // One of 256 values has a valid padding under the wrong key.
    String secret = "a long secret ".repeat(4);
    for (int i = 0; i < 1500; i++) {
      assertThat(secrets.decrypt("{cipher}" + server.encrypt(secret))).isEqualTo(secret);
    }
  }

  /** spring-cloud/spring-cloud-config#311; spring-cloud/spring-cloud-commons#418. */
  @Test
  void configServer_withRsaKeys() throws Exception {
    Path store = FILES.resolve("server.p12");
    PublicKey rsa =
        KeyStore.getInstance(store.toFile(), "letmein".toCharArray())
            .getCertificate("old")
            .getPublicKey();
    String pem = Files.readString(FILES.resolve("rsa.pem"));
    for (String text : List.of(pem, pem.replace("\n", ""))) {
      assertThat(
              Secrets.read(List.of())
                  .withConfigServerKey(Map.of("encrypt.key", text)::get)
                  .decrypt("{cipher}" + new RsaSecretEncryptor(rsa).encrypt("s")))
          .isEqualTo("s");
    }
    String value = new RsaSecretEncryptor(rsa, RsaAlgorithm.OAEP, "cafe", true).encrypt("s");
    for (String location :
        List.of(
            "classpath:/secrets/server.p12",
            store.toUri().toString(),
            "src/test/resources/secrets/server.p12")) {
      Secrets secrets =
          Secrets.read(
              settings(
                  "encrypt.keyStore.location=" + location,
                  "encrypt.key-store.password=letmein",
                  "encrypt.key-store.alias=old",
                  "encrypt.rsa.algorithm=oaep",
                  "encrypt.rsa.salt=cafe",
                  "encrypt.rsa.strong=true"));
      assertThat(secrets.decrypt("{cipher}" + value)).isEqualTo("s");
      assertThat(secrets.decrypt("{cipher}{key:old}{secret:letmein}" + value)).isEqualTo("s");
      assertThatThrownBy(() -> secrets.decrypt("{cipher}{key:new}" + value))
          .isInstanceOf(DecryptionException.class);
    }
  }
}
