package io.quorate.server.cli.server;

import com.sun.management.OperatingSystemMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** The meters of the process and its JVM. */
final class ProcessMeters {
  /** These names of Micrometer break the rules of Prometheus for units and suffixes. */
  private static final Set<String> MISNAMED = Set.of("process.cpu.time", "system.cpu.count");

  private ProcessMeters() {}

  /** Returns an empty registry for the meters of the server and of the process. */
  static PrometheusMeterRegistry registry() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry.config().meterFilter(MeterFilter.deny(id -> MISNAMED.contains(id.getName())));
    return registry;
  }

  /** Adds the meters of the process. */
  static void bindTo(MeterRegistry registry) {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    FunctionCounter.builder("process.cpu", system(), system -> system.getProcessCpuTime() / 1e9)
        .description("Processor time of this process.")
        .baseUnit("seconds")
        .register(registry);
    Gauge.builder("process.processors", Runtime.getRuntime()::availableProcessors)
        .description("Processors that this process may use.")
        .register(registry);
    Gauge.builder("process.resident.memory", ProcessMeters::residentBytes)
        .description("Memory of this process that is not swapped out; NaN except on Linux.")
        .baseUnit("bytes")
        .register(registry);
    JvmGcMetrics garbage = new JvmGcMetrics(); // listens until the process ends
    garbage.bindTo(registry);
  }

  /** Returns the memory limit of the container, or else the memory of the machine. */
  static long memoryBytes() {
    return system().getTotalMemorySize();
  }

  private static OperatingSystemMXBean system() {
    return (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
  }

  private static double residentBytes() {
    try (Stream<String> lines =
        Files.lines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToDouble(line -> 1024.0 * Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException | UncheckedIOException e) {
      return Double.NaN;
    }
  }
}
