package traffic;

import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.util.Optional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** An instance of the service. It answers each call with its port, over HTTP and gRPC. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class Pay {
  private static final MethodDescriptor<StringValue, StringValue> BALANCE =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(StringValue.getDefaultInstance()),
              ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Pay/Balance")
          .build();

  /** Long enough that each fault meets open calls, also on a busy machine. */
  private static final long WORK_MILLIS = 3000;

  enum State {
    HEALTHY,
    /** New calls and the readiness check fail. */
    SICK,
    /** New and open calls fail, but the readiness check passes. */
    MAINTENANCE
  }

  private final String port;
  private volatile State state = State.HEALTHY;
  private volatile boolean closing;

  Pay(@Value("${server.port}") String port) {
    this.port = port;
  }

  public static void main(String[] args) {
    SpringApplication.run(Pay.class, args);
  }

  @PutMapping("/state/{next}")
  void state(@PathVariable State next) {
    state = next;
  }

  @EventListener(ContextClosedEvent.class)
  void onClose() {
    closing = true;
  }

  @Bean
  HealthIndicator database() {
    return () -> (state == State.SICK ? Health.down() : Health.up()).build();
  }

  /** Quorate repeats no call after status 500, so a retry cannot hide a wrong choice. */
  @GetMapping("/balance")
  ResponseEntity<String> overHttp() {
    return work().map(ResponseEntity::ok).orElse(ResponseEntity.internalServerError().build());
  }

  @Bean
  BindableService overGrpc() {
    ServerCalls.UnaryMethod<StringValue, StringValue> method =
        (request, response) ->
            work()
                .ifPresentOrElse(
                    answer -> {
                      response.onNext(StringValue.of(answer));
                      response.onCompleted();
                    },
                    () -> response.onError(Status.INTERNAL.asException()));
    return () ->
        ServerServiceDefinition.builder("Pay")
            .addMethod(BALANCE, ServerCalls.asyncUnaryCall(method))
            .build();
  }

  private Optional<String> work() {
    if (state != State.HEALTHY) {
      return Optional.empty();
    }
    try {
      Thread.sleep(WORK_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    return state != State.MAINTENANCE ? Optional.of(closing ? "closing" : port) : Optional.empty();
  }
}
