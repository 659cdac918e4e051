package io.quorate.samples.clients;

import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The shell of ZooKeeper's C client, while the leader is killed: {@code samples/bin/dev c-client}.
 * It runs once with a certificate and once with SASL, because it refuses to combine them
 * (ZOOKEEPER-3482).
 *
 * <p>Debian's build of that shell has neither TLS nor SASL, so the build cannot run this.
 */
public final class CClientMain {
  private CClientMain() {}

  /** Arguments: the shell, and a directory for files. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(Path.of(args[1]));
    try (EmbeddedEnsemble ensemble =
        EmbeddedEnsemble.builder()
            .tls(true)
            .setting("auth.required", "on")
            .setting("auth.open.root", "on")
            .start()) {
      Path files = ensemble.certificate("CN=c");
      run(
          ensemble,
          args[0],
          "--ssl",
          "%s/ca.crt,%s/tls.crt,%s/tls.key,none".formatted(files, files, files));
    }
    Path password = Files.writeString(directory.resolve("password"), SecureEnsemble.PASSWORD);
    try (EmbeddedEnsemble ensemble = SecureEnsemble.withSasl(directory).start()) {
      run(
          ensemble,
          args[0],
          "--service",
          "zookeeper",
          "--server-fqdn",
          "zk-sasl-md5",
          "--mechlist",
          "DIGEST-MD5",
          "--user",
          SecureEnsemble.USER,
          "--password-file",
          password.toString());
    }
    System.out.println("PASS");
  }

  private static void run(EmbeddedEnsemble ensemble, String program, String... options)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program, "--host", ensemble.connectString()));
    command.addAll(List.of(options));
    try (Program shell = new Program(command)) {
      shell.awaitLine("CONNECTED_STATE");
      require(shell, "create +e /from-c");
      for (int round = 0; round < 3; round++) {
        int killed = ensemble.killLeader();
        ensemble.restart(killed);
        ensemble.awaitServing();
        require(shell, "get /from-c");
        System.out.printf(
            "%s: killed server %d, the leader; the ephemeral znode is still there%n",
            options[0], killed);
      }
    }
  }

  /** Repeats a command while it loses its connection. Fails if it has another error. */
  private static void require(Program shell, String command)
      throws IOException, InterruptedException {
    String answer;
    do {
      shell.tell(command);
      answer = String.join("\n", shell.awaitLine("rc = "));
    } while (answer.contains("rc = -4"));
    if (!answer.contains("rc = 0")) {
      throw new IllegalStateException(command + ": expected rc = 0, found " + answer);
    }
  }
}
