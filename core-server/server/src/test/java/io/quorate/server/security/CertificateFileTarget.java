package io.quorate.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.Damage;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.tls.Certificates;
import io.quorate.tls.ExampleFiles;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  public String name() {
    return "certificate-file";
  }

  @Override
  public int casesInBuild() {
    return 200;
  }

  /** A damaged file can ask for many rounds of key derivation. */
  @Override
  public long allocatedBytesMax() {
    return 16 * SMALL_BYTES;
  }

  @Override
  public boolean run(Damage damage) throws IOException {
    List<byte[]> contents = damage.pick(PAIRS).stream().map(ExampleFiles::read).toList();
    Path certificate = Files.createTempFile("fuzz", ".crt");
    Path key = Files.createTempFile("fuzz", ".key");
    try {
      boolean first = damage.random().nextBoolean();
      Files.write(
          certificate, first ? damaged(contents.get(0), contents, damage) : contents.get(0));
      Files.write(key, first ? contents.get(1) : damaged(contents.get(1), contents, damage));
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

  /** Damages the text, or the bytes that its Base64 stands for. */
  private static byte[] damaged(byte[] file, List<byte[]> others, Damage damage) {
    String[] parts = new String(file, ISO_8859_1).split("(?<=-----)\n|\n(?=-----)", -1);
    if (!parts[0].startsWith("-----") || damage.random().nextBoolean()) {
      return damage.of(file, others);
    }
    parts[1] =
        Base64.getEncoder()
            .encodeToString(damage.of(Base64.getMimeDecoder().decode(parts[1]), others));
    return String.join("\n", parts).getBytes(ISO_8859_1);
  }

  @Override
  public String toString() {
    return name();
  }
}
