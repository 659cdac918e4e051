package io.quorate.samples.fencing;

import io.quorate.recipes.Grant;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.commands.ScriptingKeyCommands;

/** The page shows all but the first and last line of the class. */
record RedisExample(ScriptingKeyCommands redis) {
  static final String SCRIPT =
      """
      if (redis.call('GET', KEYS[1]) or '') > ARGV[1] then
        return redis.error_reply('FENCED by a later owner')
      end
      redis.call('SET', KEYS[1], ARGV[1])
      return redis.call(ARGV[2], KEYS[2], unpack(ARGV, 3))
      """;

  /** Runs a command for one key, unless a later owner of the lock has run one. */
  Object run(Grant grant, String command, String key, String... arguments) {
    List<String> all = new ArrayList<>();
    all.add("%019d".formatted(grant.fencingToken())); // compared as text: Lua rounds large numbers
    all.add(command);
    all.addAll(List.of(arguments));
    return redis.eval(SCRIPT, List.of("fence:" + grant.path(), key), all);
  }
}
