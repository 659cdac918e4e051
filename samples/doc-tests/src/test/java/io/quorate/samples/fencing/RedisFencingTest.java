package io.quorate.samples.fencing;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.PausedCalls;
import io.quorate.samples.clients.Program;
import io.quorate.server.embedded.FreePorts;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.commands.ScriptingKeyCommands;
import redis.clients.jedis.exceptions.JedisDataException;

/** {@link RedisExample} with Redis. */
class RedisFencingTest extends StoreFencingContract {
  private final int port = FreePorts.find(1).get(0);
  private final Program server =
      new Program(
          List.of("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", ""));
  private final RedisClient redis = RedisClient.create("127.0.0.1", port);

  @BeforeAll
  void awaitServer() throws InterruptedException {
    server.awaitLine("Ready to accept connections");
  }

  @AfterAll
  void stopServer() {
    redis.close();
    server.close();
  }

  @Override
  int steps() {
    return 2;
  }

  @Override
  String append(PausedCalls paused, QuorateClient client, Grant grant, String key, String word) {
    RedisExample example = new RedisExample(paused.of(ScriptingKeyCommands.class, redis));
    String before = (String) example.run(grant, "GETRANGE", key, "0", "-1");
    example.run(grant, "APPEND", key, word);
    return before;
  }

  @Override
  Class<? extends Exception> refusal() {
    return JedisDataException.class;
  }
}
