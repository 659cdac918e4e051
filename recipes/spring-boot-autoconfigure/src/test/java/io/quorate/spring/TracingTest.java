package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import brave.Tracing;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.quorate.Quorate;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.Acquirable;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.spring.SchedulerLockTest.Jobs;
import io.quorate.spring.SchedulerLockTest.ShedLock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;

/** Checks the spans that a real tracer records for an application's locks. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class TracingTest {
  private static final String WAIT = "caller > quorate.lock.wait";
  private static final String HOLD = "caller > quorate.lock.hold";

  @RegisterExtension final Applications applications = new Applications();

  static class Spans extends SpanHandler {
    private final List<MutableSpan> ended = new CopyOnWriteArrayList<>();

    @Override
    public boolean end(TraceContext context, MutableSpan span, Cause cause) {
      return ended.add(span);
    }

    @Bean
    Tracing tracing() {
      return Tracing.newBuilder().addSpanHandler(this).build();
    }

    @Bean
    ObservationRegistry observations(Tracing tracing) {
      var tracer =
          new BraveTracer(
              tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()));
      ObservationRegistry registry = ObservationRegistry.create();
      registry.observationConfig().observationHandler(new DefaultTracingObservationHandler(tracer));
      return registry;
    }

    void expect(EmbeddedEnsemble ensemble, String... lineages) {
      ensemble.await("all spans have ended", () -> ended.size() >= lineages.length);
      assertThat(ended.stream().map(this::lineage)).containsExactlyInAnyOrder(lineages);
      ended.clear();
    }

    private String lineage(MutableSpan span) {
      return ended.stream()
          .filter(parent -> parent.id().equals(span.parentId()))
          .findAny()
          .map(parent -> lineage(parent) + " > " + span.name())
          .orElse(span.name());
    }
  }

  static class Reactive {
    @Locked("/locks/reactive")
    public Mono<?> locked(Runnable body, Mono<?> work) {
      body.run();
      return work;
    }
  }

  /** With Brave's defaults, a pooled thread keeps the span of the thread that has created it. */
  @Test
  void hold_ignoresTheSpanOfTheCallbackThread(EmbeddedEnsemble ensemble) {
    Spans spans = new Spans();
    try (Tracing tracing = spans.tracing()) {
      ObservationRegistry registry = spans.observations(tracing);
      TraceContext foreign = tracing.tracer().newTrace().context();
      Acquirable<? extends Grant> lock;
      try (var scope = tracing.currentTraceContext().newScope(foreign)) {
        var builder = ensemble.clientBuilder("traced").observations(registry);
        lock = Quorate.on(ensemble.client(builder)).lock("/locks/async");
        lock.acquireAsync(TIMEOUT).join().close();
        spans.expect(ensemble, "quorate.lock.wait", "quorate.lock.hold");
      }

      Observation.createNotStarted("caller", registry)
          .observe(() -> lock.acquireAsync(TIMEOUT).join().close());

      spans.expect(ensemble, "caller", WAIT, HOLD);
    }
  }

  @Test
  void locks_appearInTheCallersTrace(EmbeddedEnsemble ensemble) {
    var application =
        applications.start(ensemble, Spans.class, ShedLock.class, Jobs.class, Reactive.class);
    Spans spans = application.getBean(Spans.class);
    Jobs jobs = application.getBean(Jobs.class);
    ObservationRegistry registry = application.getBean(ObservationRegistry.class);
    Runnable work = () -> Observation.start("work", registry).stop();

    Observation.createNotStarted("caller", registry).observe(() -> jobs.scheduled(work));
    spans.expect(ensemble, "caller", WAIT, HOLD, HOLD + " > work");

    Runnable nested =
        () -> Observation.createNotStarted("step", registry).observe(() -> jobs.locked("a", work));
    Observation.createNotStarted("caller", registry).observe(() -> jobs.locked("a", nested));
    spans.expect(ensemble, "caller", WAIT, HOLD, HOLD + " > step", HOLD + " > step > work");

    Lock lock = new QuorateLockRegistry(application.getBean(Quorate.class), "/locks").obtain("b");
    Observation.createNotStarted("caller", registry)
        .observe(
            () -> {
              lock.lock();
              try {
                jobs.locked("b", work);
              } finally {
                lock.unlock();
              }
            });
    spans.expect(ensemble, "caller", WAIT, HOLD, HOLD + " > work");

    Observation caller = Observation.start("caller", registry);
    Mono<?> later =
        Mono.deferContextual(
            context -> {
              Observation parent = context.get(ObservationThreadLocalAccessor.KEY);
              Observation.createNotStarted("later", registry)
                  .parentObservation(parent)
                  .start()
                  .stop();
              return Mono.empty();
            });
    application
        .getBean(Reactive.class)
        .locked(work, later)
        .contextWrite(context -> context.put(ObservationThreadLocalAccessor.KEY, caller))
        .block(TIMEOUT);
    caller.stop();
    spans.expect(ensemble, "caller", WAIT, HOLD, HOLD + " > work", HOLD + " > later");
  }
}
