package io.quorate.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.config.DecryptionException;
import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.Recipients;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.text.SavedText;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Fuzzes documents with encrypted values. Decryption returns only the true secret, and its errors
 * never quote it. A decrypted document stays valid and has the exact secret in its fields.
 */
final class SecretTarget implements FuzzTarget {
  private static final String SECRET = " hunter2\"'\\\n: #\u00e4\ud83d\ude00";

  /** Stands for the encrypted secret in an input, because each run has another key. */
  private static final String PLACEHOLDER = "@secret";

  private final String encrypted;
  private final Secrets secrets;

  SecretTarget() {
    Secrets.NewKey key = Secrets.newKey();
    Scratch files = new Scratch();
    encrypted = Recipients.read(files.write("public", key.publicKey())).encrypt(SECRET);
    secrets =
        Secrets.read(
            List.of(
                files.write("private", key.privateKey()),
                files.write("config-server", "encrypt.key=key")));
  }

  @Override
  public List<byte[]> seeds() {
    return Stream.of(PLACEHOLDER, encrypted, "{cipher}{key:a}" + "0f".repeat(32))
        .flatMap(value -> DocumentTarget.seedsWith(value).stream())
        .map(seed -> FuzzInput.seed(seed, 0))
        .toList();
  }

  @Override
  public long allocatedBytesMax() {
    return 16 * SMALL_BYTES;
  }

  @Override
  public boolean run(FuzzInput input) {
    String value =
        input.oneIn(2) ? new String(input.damage(encrypted.getBytes(UTF_8)), UTF_8) : encrypted;
    String name = input.pick(DocumentTarget.NAMES);
    byte[] template = input.rest();
    byte[] document;
    try {
      document = SavedText.edit(template, it -> it.replace(PLACEHOLDER, value));
    } catch (CharacterCodingException e) {
      return false;
    }
    String text = SavedText.decode(document);
    List<String> found = new ArrayList<>();
    byte[] plain;
    try {
      plain =
          secrets.decrypt(
              name,
              document,
              secret -> {
                found.add(secret);
                return secret;
              });
    } catch (DecryptionException | DocumentSyntaxException e) {
      assertThat(e).hasMessageNotContaining("hunter2").hasNoCause();
      return false;
    }
    // The format of Config Server has no authentication, so it can decrypt to any text.
    if (!found.isEmpty() && !text.contains("cipher")) {
      assertThat(found).containsOnly(SECRET);
      if (Documents.checkedFormatOf(name, document) != Documents.Format.TEXT) {
        var unused = Documents.checkedFormatOf(name, plain);
        // Escaping a key can turn Latin-1 into valid UTF-8, so both are compared in one charset.
        boolean isUnicode = SavedText.isUnicode(document);
        Map<String, String> before = valuesOf(name, document, isUnicode);
        Map<String, String> after = valuesOf(name, plain, isUnicode);
        assertThat(after).hasSameSizeAs(before);
        before.forEach(
            (field, was) -> {
              if (was.equals(encrypted) && after.containsKey(field)) {
                assertThat(after.get(field)).isEqualTo(SECRET);
              }
            });
      }
    }
    return !found.isEmpty();
  }

  private static Map<String, String> valuesOf(String name, byte[] document, boolean isUnicode) {
    return Documents.valuesOf(
        name,
        isUnicode ? document : new String(document, StandardCharsets.ISO_8859_1).getBytes(UTF_8));
  }
}
