package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.transport.Await;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: no caller reaches a stranger at the address of a missing instance. */
@Tag("slow")
class ReusedAddressesTest extends HttpFixture {
  private String register(String service, String host, int port) {
    String lease = at(1).lease();
    at(1)
        .post(
            "services/register",
            "lease",
            lease,
            "service",
            service,
            "id",
            host + port,
            "host",
            host,
            "port",
            port)
        .ok();
    return lease;
  }

  private List<String> missing() {
    return at(1).get("services/instances?service=pay").ok().path("missing").findValuesAsText("id");
  }

  @Test
  void registration_retiresTheMissingInstancesWithItsAddress_whicheverComesFirst() {
    start(1);
    List<String> pods =
        List.of(register("pay", "a", 80), register("pay", "b", 80), register("pay", "c", 80));
    register("mail", "a", 80);
    register("mail", "c", 81);

    pods.forEach(this::expire);
    Await.until("the end of the first", () -> missing().equals(List.of("b80", "c80")));
    register("search", "b", 80);
    Await.until("the end of the second", () -> missing().size() == 1);

    assertThat(missing()).containsExactly("c80");
  }
}
