package io.quorate.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.tls.Certificates;
import io.quorate.tls.ExampleFiles;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Fuzzes PEM files and key stores. A damaged file is either read, or refused with a message that
 * names it.
 */
public final class CertificateFileTarget implements FuzzTarget {
  private static final List<List<String>> PAIRS =
      List.of(
          List.of("rsa.crt", "rsa-pkcs1.key"),
          List.of("ec.crt", "ec.key"),
          List.of("ec.crt", "ec-sec1.key"),
          List.of("ec.crt", "ec-encrypted.key"),
          List.of("ed25519.crt", "ed25519.key"),
          List.of("ec.jks", "ec.key"));

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (int pair = 0; pair < PAIRS.size(); pair++) {
      for (int file = 0; file < 2; file++) {
        byte[] content = ExampleFiles.read(PAIRS.get(pair).get(file));
        seeds.add(FuzzInput.seed(content, pair, file, 0));
        String[] parts = partsOf(content);
        if (parts.length > 1) {
          seeds.add(FuzzInput.seed(Base64.getMimeDecoder().decode(parts[1]), pair, file, 1));
        }
      }
    }
    return seeds;
  }

  /** A damaged file can ask for many rounds of key derivation. */
  @Override
  public long allocatedBytesMax() {
    return 16 * SMALL_BYTES;
  }

  @Override
  public boolean run(FuzzInput input) throws IOException {
    List<byte[]> contents = input.pick(PAIRS).stream().map(ExampleFiles::read).toList();
    Path certificate = Files.createTempFile("fuzz", ".crt");
    Path key = Files.createTempFile("fuzz", ".key");
    try {
      boolean isKey = input.oneIn(2);
      Files.write(certificate, isKey ? contents.get(0) : replace(contents.get(0), input));
      Files.write(key, isKey ? replace(contents.get(1), input) : contents.get(1));
      Certificates.read(new TlsFiles(certificate, key, ExampleFiles.PASSWORD, certificate, ""))
          .firstToExpire();
      return true;
    } catch (IllegalArgumentException e) {
      assertThat(e.getMessage()).matches("(?s).*fuzz\\d+\\.(crt|key): expected .*");
      return false;
    } finally {
      Files.delete(certificate);
      Files.delete(key);
    }
  }

  /** Replaces the text, or the bytes that its Base64 stands for. */
  private static byte[] replace(byte[] file, FuzzInput input) {
    String[] parts = partsOf(file);
    if (!input.oneIn(2) || parts.length == 1) {
      return input.rest();
    }
    parts[1] = Base64.getEncoder().encodeToString(input.rest());
    return String.join("\n", parts).getBytes(ISO_8859_1);
  }

  private static String[] partsOf(byte[] file) {
    return new String(file, ISO_8859_1).split("(?<=-----)\n|\n(?=-----)", -1);
  }
}
