package io.quorate.samples.clients;

import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Servers for clients that need a certificate and a SASL login. */
final class SecureEnsemble {
  static final String USER = "app";
  static final String PASSWORD = "only-for-this-test";

  private SecureEnsemble() {}

  /** Starts three servers, and writes their JAAS file to a directory. */
  static EmbeddedEnsemble start(Path directory) throws IOException {
    return withSasl(directory).tls(true).setting("client.tls.auth", "required").start();
  }

  /** Prepares servers that require only SASL. */
  static EmbeddedEnsemble.Builder withSasl(Path directory) throws IOException {
    Path jaas =
        Files.writeString(
            directory.resolve("server.jaas"),
            "Server { DigestLoginModule required user_%s=\"%s\"; };".formatted(USER, PASSWORD));
    return EmbeddedEnsemble.builder()
        .setting("zookeeper.sasl.jaas", jaas.toString())
        .setting("auth.required", "on")
        .setting("auth.open.root", "on")
        .setting("auth.required.schemes", "sasl");
  }
}
