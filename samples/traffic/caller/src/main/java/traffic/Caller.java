package traffic;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.server.HandlerFunction;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Passes each request on to the service. The path selects the gateway or one of three clients. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableFeignClients
public class Caller {
  private static final MethodDescriptor<StringValue, StringValue> BALANCE =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(StringValue.getDefaultInstance()),
              ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Pay/Balance")
          .build();

  private static final Scheduler THREADS = Schedulers.fromExecutor(Executors.newCachedThreadPool());

  @FeignClient("pay")
  interface PayClient {
    @GetMapping("/balance")
    String balance();
  }

  public static void main(String[] args) {
    SpringApplication.run(Caller.class, args);
  }

  @Bean
  @LoadBalanced
  RestClient.Builder balanced() {
    // Eureka's starter would select Apache's client, which has only five connections per instance.
    return RestClient.builder().requestFactory(new ReactorClientHttpRequestFactory());
  }

  /** Eureka's client needs a builder that is not load balanced. */
  @Bean
  @Primary
  RestClient.Builder direct() {
    return RestClient.builder();
  }

  @Bean
  RouterFunction<ServerResponse> clients(
      PayClient feign, @LoadBalanced RestClient.Builder builder, GrpcChannelFactory channels) {
    RestClient rest = builder.build();
    Channel channel = channels.createChannel("pay");
    return RouterFunctions.route()
        .GET("/ready", answer(() -> "ready"))
        .GET("/feign", answer(feign::balance))
        .GET(
            "/rest-client",
            answer(() -> rest.get().uri("http://pay/balance").retrieve().body(String.class)))
        .GET(
            "/grpc",
            answer(
                () ->
                    ClientCalls.blockingUnaryCall(
                            channel, BALANCE, CallOptions.DEFAULT, StringValue.of(""))
                        .getValue()))
        .build();
  }

  private static HandlerFunction<ServerResponse> answer(Callable<String> call) {
    return request ->
        Mono.fromCallable(call)
            .subscribeOn(THREADS)
            .flatMap(body -> ServerResponse.ok().bodyValue(body))
            .onErrorResume(e -> ServerResponse.status(500).bodyValue(e.toString()));
  }
}
