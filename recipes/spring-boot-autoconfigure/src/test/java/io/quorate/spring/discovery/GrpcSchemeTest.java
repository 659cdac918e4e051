package io.quorate.spring.discovery;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.Applications;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** An application with a gRPC server, and a channel to itself. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class GrpcSchemeTest {
  @RegisterExtension final Applications applications = new Applications();

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Pay {
    @Bean(destroyMethod = "shutdownNow")
    ManagedChannel channel(Environment environment) {
      return NettyChannelBuilder.forTarget(
              "quorate:///" + environment.getProperty("spring.application.name"))
          .defaultLoadBalancingPolicy("quorate")
          .usePlaintext()
          .build();
    }

    @Bean
    GrpcServerLifecycle server(ApplicationEventPublisher events) {
      GrpcServerFactory factory =
          new GrpcServerFactory() {
            @Override
            public Server createServer() {
              return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).build();
            }

            @Override
            public void addService(ServerServiceDefinition service) {}
          };
      return new GrpcServerLifecycle(factory, Duration.ZERO, events);
    }
  }

  /** grpc-spring#939, spring-grpc#394 */
  @ParameterizedTest
  @ValueSource(strings = {"servlet", "none"})
  void channel_findsTheGrpcPort_ofTheRequiredVersion(String web, EmbeddedEnsemble ensemble)
      throws Exception {
    ConfigurableApplicationContext pay =
        applications.start(
            ensemble,
            Pay.class,
            "spring.main.web-application-type=" + web,
            "spring.application.name=" + web,
            "server.port=0",
            "server.address=127.0.0.1",
            "quorate.registration.attributes.version=2",
            "quorate.discovery.require." + web + ".version=2");
    ManagedChannel channel = pay.getBean(ManagedChannel.class);
    ensemble.await("a connection", () -> channel.getState(true) == ConnectivityState.READY);

    SelfRegistration self = pay.getBean(SelfRegistration.class);
    self.attributes().put("version", "3");
    self.register();
    ensemble.await(
        "no connection", () -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
  }
}
