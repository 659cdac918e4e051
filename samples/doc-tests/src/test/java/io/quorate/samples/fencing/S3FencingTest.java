package io.quorate.samples.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.PausedCalls;
import io.quorate.samples.clients.Program;
import io.quorate.server.embedded.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** {@link S3Example} with Adobe's S3Mock, which implements conditional writes. */
class S3FencingTest extends StoreFencingContract {
  private static final String BUCKET = "texts";
  private static final int PRECONDITION_FAILED = 412;

  private Program server;
  private S3Client s3;

  @BeforeAll
  void startServer(@TempDir Path directory) throws InterruptedException {
    int port = FreePorts.find(1).get(0);
    server =
        Program.ofPom(
            Path.of("src", "test", "s3mock"),
            "com.adobe.testing.s3mock.S3MockApplication",
            "--server.port=0",
            "--com.adobe.testing.s3mock.httpPort=" + port,
            "--com.adobe.testing.s3mock.store.root=" + directory,
            "--com.adobe.testing.s3mock.store.initialBuckets=" + BUCKET);
    server.awaitLine("Started S3MockApplication");
    s3 =
        S3Client.builder()
            .endpointOverride(URI.create("http://127.0.0.1:" + port))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .build();
  }

  @AfterAll
  void stopServer() {
    server.close();
    s3.close();
  }

  @Override
  int steps() {
    return 5;
  }

  @Override
  String append(PausedCalls paused, QuorateClient client, Grant grant, String key, String word) {
    S3Example example = new S3Example(paused.of(S3Client.class, s3), BUCKET);
    try {
      example.create(key, "");
    } catch (S3Exception e) {
      assertThat(e.statusCode()).isEqualTo(PRECONDITION_FAILED); // another owner has created it
    }
    String before = again(() -> example.update(grant, key, text -> text));
    again(() -> example.update(grant, key, text -> text + word));
    return before;
  }

  /** Repeats an update if another owner has written at the same time. */
  private static String again(Supplier<String> update) {
    while (true) {
      try {
        return update.get();
      } catch (S3Exception e) {
        assertThat(e.statusCode()).isEqualTo(PRECONDITION_FAILED);
      }
    }
  }

  @Override
  Class<? extends Exception> refusal() {
    return GrantLostException.class;
  }
}
