package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.Identity;
import io.quorate.server.config.UserRole;
import io.quorate.server.node.RealClock;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.web.User;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LocalClientsTest extends HttpFixture {
  /** A new user has a request under way, whereas the frequent users may have left long ago. */
  @Test
  void fullTable_closesTheClientThatWasIdleLongest() throws Exception {
    start(1, "client.connections.max", 20);
    try (EventLoops loops = EventLoops.start("test", 1)) {
      LocalClients clients =
          new LocalClients(servers.get(0), new FairScheduler(loops.next(), new RealClock()));
      Runnable steps =
          () -> {
            List<QuorateClient> frequent = use(clients, 0, 20);
            for (int round = 0; round < 3; round++) {
              assertThat(use(clients, 0, 20)).isEqualTo(frequent);
            }
            List<QuorateClient> recent = use(clients, 20, 30);

            assertThat(use(clients, 20, 30)).isEqualTo(recent);
            assertThat(use(clients, 0, 10)).doesNotContainAnyElementsOf(frequent);
            clients.close();
          };
      loops.next().submit(steps).get();
    }
  }

  private static List<QuorateClient> use(LocalClients clients, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(id -> new User(List.of(new Identity("user", "u" + id)), UserRole.VIEWER, "http"))
        .map(clients::of)
        .toList();
  }
}
