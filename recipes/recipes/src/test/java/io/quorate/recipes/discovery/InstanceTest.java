package io.quorate.recipes.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.internal.InstancePayload;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: instances are validated and encoded correctly. Method: round trips and invalid bytes. */
class InstanceTest {
  private static final Instance FULL =
      Instance.at("10.0.0.7", 8080)
          .id("pay-1")
          .scheme("https")
          .zone("a")
          .weight(3)
          .health(Health.DEGRADED)
          .draining(true)
          .with("version", "3");

  @Test
  void instance_isWrittenAndReadAgain() {
    byte[] bytes = InstancePayload.encode("pay", FULL, "t");

    assertThat(InstancePayload.decode("pay-1", bytes)).isEqualTo(FULL);
    assertThat(InstancePayload.isOf("t", bytes)).isTrue();
    assertThat(InstancePayload.isOf("u", bytes)).isFalse();
    assertThat(InstancePayload.isOf("t", null)).isFalse();
    assertThat(InstancePayload.isOf("t", new byte[] {'{'})).isFalse();
    assertThat(new String(bytes, UTF_8))
        .isEqualTo(
            "{\"name\":\"pay\",\"id\":\"pay-1\",\"address\":\"10.0.0.7\",\"port\":8080,\"sslPort\":8080,"
                + "\"uriSpec\":{\"parts\":[{\"value\":\"https://10.0.0.7:8080\",\"variable\":false}]},"
                + "\"enabled\":false,\"payload\":null,\"scheme\":\"https\",\"zone\":\"a\",\"weight\":3,"
                + "\"health\":\"DEGRADED\",\"draining\":true,\"attributes\":{\"version\":\"3\"},"
                + "\"registration\":\"t\"}");
  }

  @Test
  void instanceOfSpringCloud_isUnderstood() {
    String json =
        """
        {"name":"pay","id":"7f","address":"app-1","port":8005,"sslPort":%s,"enabled":%s,
         "payload":{"@class":"org.springframework.cloud.zookeeper.discovery.ZookeeperInstance",
           "id":"application-1","name":"pay","metadata":{"instance_status":"%s","team":"red"}},
         "registrationTimeUTC":1610116500446,"serviceType":"DYNAMIC",
         "uriSpec":{"parts":[{"value":"scheme","variable":true},{"value":"://","variable":false},
           {"value":"address","variable":true},{"value":":","variable":false},
           {"value":"%s","variable":true}]}}
        """;
    Instance plain = Instance.at("app-1", 8005).id("7f").with("team", "red");

    assertThat(decoded(json.formatted("null", "true", "UP", "port")))
        .isEqualTo(plain.with("instance_status", "UP"));
    assertThat(decoded(json.formatted("8443", "true", "", "ssl-port")))
        .isEqualTo(
            Instance.at("app-1", 8443)
                .id("7f")
                .scheme("https")
                .with("team", "red")
                .with("instance_status", ""));
    assertThat(decoded(json.formatted("null", "true", "OUT_OF_SERVICE", "port")).draining())
        .isTrue();
    assertThat(decoded(json.formatted("null", "false", "UP", "port")).draining()).isTrue();
  }

  private static Instance decoded(String json) {
    return InstancePayload.decode("7f", json.getBytes(UTF_8));
  }

  @Test
  void attributeThatIsAList_keepsItsElements() {
    byte[] json = "{\"address\":\"h\",\"attributes\":{\"tags\":[\"a\",1]}}".getBytes(UTF_8);

    assertThat(InstancePayload.decode("a", json).attributes()).containsEntry("tags", "[a, 1]");
  }

  @Test
  void bytesThatAreNoInstance_areACodecException() {
    for (String bad :
        List.of(
            "",
            "null",
            "[]",
            "{}",
            "{\"address\":\"\"}",
            "{\"address\":\"h\",\"port\":70000}",
            "{\"address\"",
            "{\"address\":\"h\",\"weight\":-1}",
            "\"h\"",
            "{\"address\":\"h\"},\"port\":1}",
            "{\"address\":\"h\",\"port\":1,\"port\":2}",
            "{\"address\":\"h\",\"port\":null,\"port\":2}",
            "{\"address\":\"h\",\"port\":\"80\"}",
            "{\"address\":\"h\",\"port\":80.5}",
            "{\"address\":{\"a\":1}}",
            "{\"address\":\"h\",\"draining\":\"yes\"}",
            "{\"address\":\"h\",\"enabled\":0}",
            "{\"address\":\"h\",\"zone\":5}",
            "{\"address\":\"h\",\"uriSpec\":\"http://h/a\"}",
            "{\"address\":\"h\",\"attributes\":{\"a\":\"1\",\"a\":\"2\"}}",
            "{\"name\":\"a customer\",\"id\":\"7\"}",
            "{\"address\":\"h\",\"attributes\":[]}")) {
      assertThatThrownBy(() -> InstancePayload.decode("a", bad.getBytes(UTF_8)))
          .as(bad)
          .isInstanceOf(CodecException.class);
    }
    assertThatThrownBy(() -> InstancePayload.decode("a", null)).isInstanceOf(CodecException.class);
  }

  @Test
  void whatIsNoInstance_isRefusedAtOnce() {
    for (Runnable bad :
        List.<Runnable>of(
            () -> Instance.at("", 1),
            () -> Instance.at("h", -1),
            () -> Instance.at("h", 65_536),
            () -> Instance.at("h", 1).id("a/b"),
            () -> Instance.at("h", 1).id(""),
            () -> Instance.at("h", 1).id(".."),
            () -> Instance.at("h", 1).id("x".repeat(256)),
            () -> Instance.at("h", 1).weight(-1),
            () ->
                InstancePayload.encode(
                    "pay", Instance.at("h", 1).with("a", "x".repeat(65_536)), "t"))) {
      assertThatThrownBy(bad::run).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void uri_isThatOfTheScheme_alsoForIpv6() {
    assertThat(FULL.uri()).isEqualTo(URI.create("https://10.0.0.7:8080"));
    assertThat(Instance.at("fd00::7", 80).uri()).isEqualTo(URI.create("http://[fd00::7]:80"));
  }

  @Test
  void numberThatIsTooLargeToRead_belongsToNoRegistration() {
    byte[] foreign = "{\"address\":\"h\",\"x\":1e99999999999}".getBytes(UTF_8);

    assertThat(InstancePayload.isOf("t", foreign)).isFalse();
  }
}
