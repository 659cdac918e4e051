package io.quorate.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Goal: the client, the recipes and embedded servers do not need the application's Netty or
 * protobuf. Method: uses them on a class path without these libraries.
 */
@QuorateEnsemble(servers = 1)
class OwnLibrariesTest {

  @Test
  void clientRecipesAndServer_workWithoutNettyAndProtobufOnTheClassPath(QuorateClient client)
      throws InterruptedException {
    for (String library : new String[] {"io.netty.buffer.ByteBuf", "com.google.protobuf.Message"}) {
      assertThatThrownBy(() -> Class.forName(library)).isInstanceOf(ClassNotFoundException.class);
    }

    try (Grant grant = Quorate.on(client).lock("/locks/a").acquire(Duration.ofSeconds(20))) {
      assertThat(grant.fencingToken()).isPositive();
    }
  }

  /**
   * Netty finds the native library by a name that the relocation changes. Without it, everything is
   * slower.
   */
  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void nativeTransport_isFound() throws ReflectiveOperationException {
    Class<?> epoll = Class.forName("io.quorate.shaded.io.netty.channel.epoll.Epoll");

    assertThat(epoll.getMethod("unavailabilityCause").invoke(null)).isNull();
  }
}
