package io.quorate.server.zookeeper.fourletter;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics of the JVM under the names that ZooKeeper exports. Thread-safe. */
final class JvmMetrics {
  /** Looking at the threads pauses the JVM, which frequent scrapes must not multiply. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final String GAUGE = "gauge";
  private static final String COUNTER = "counter";

  private String newest = "";
  private long newestNanos;

  synchronized String text() {
    if (newest.isEmpty() || System.nanoTime() - newestNanos > REUSE_NANOS) {
      MetricsText text = new MetricsText(new StringBuilder());
      memory(text);
      collections(text);
      threads(text);
      process(text);
      newest = text.out().toString();
      newestNanos = System.nanoTime();
    }
    return newest;
  }

  private static void memory(MetricsText text) {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    usages(
        text,
        "jvm_memory_bytes_",
        "area",
        Map.of("heap", memory.getHeapMemoryUsage(), "nonheap", memory.getNonHeapMemoryUsage()));
    Map<String, MemoryUsage> pools = new LinkedHashMap<>();
    ManagementFactory.getMemoryPoolMXBeans()
        .forEach(pool -> pools.put(pool.getName(), pool.getUsage()));
    usages(text, "jvm_memory_pool_bytes_", "pool", pools);
    Map<String, BufferPoolMXBean> buffers = new LinkedHashMap<>();
    ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)
        .forEach(pool -> buffers.put(pool.getName(), pool));
    gauges(text, "jvm_buffer_pool_used_bytes", "pool", buffers, BufferPoolMXBean::getMemoryUsed);
    gauges(
        text,
        "jvm_buffer_pool_capacity_bytes",
        "pool",
        buffers,
        BufferPoolMXBean::getTotalCapacity);
    gauges(text, "jvm_buffer_pool_used_buffers", "pool", buffers, BufferPoolMXBean::getCount);
  }

  private static void usages(
      MetricsText text, String prefix, String label, Map<String, MemoryUsage> all) {
    gauges(text, prefix + "used", label, all, MemoryUsage::getUsed);
    gauges(text, prefix + "committed", label, all, MemoryUsage::getCommitted);
    gauges(text, prefix + "max", label, all, MemoryUsage::getMax);
    gauges(text, prefix + "init", label, all, MemoryUsage::getInit);
  }

  private static <T> void gauges(
      MetricsText text, String name, String label, Map<?, T> all, ToLongFunction<T> value) {
    text.type(name, GAUGE);
    all.forEach((key, each) -> text.sample(name, value.applyAsLong(each), label, key));
  }

  private static void collections(MetricsText text) {
    String name = "jvm_gc_collection_seconds";
    text.type(name, "summary");
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      text.sample(name + "_count", collector.getCollectionCount(), "gc", collector.getName());
      text.sample(name + "_sum", collector.getCollectionTime() / 1e3, "gc", collector.getName());
    }
  }

  private static void threads(MetricsText text) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    text.metric(GAUGE, "jvm_threads_current", threads.getThreadCount());
    text.metric(GAUGE, "jvm_threads_daemon", threads.getDaemonThreadCount());
    text.metric(GAUGE, "jvm_threads_peak", threads.getPeakThreadCount());
    text.metric(COUNTER, "jvm_threads_started_total", threads.getTotalStartedThreadCount());
    long[] deadlocked = threads.findDeadlockedThreads();
    text.metric(GAUGE, "jvm_threads_deadlocked", deadlocked == null ? 0 : deadlocked.length);
    Map<Thread.State, Long> states =
        Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
            .filter(Objects::nonNull)
            .collect(Collectors.groupingBy(ThreadInfo::getThreadState, Collectors.counting()));
    gauges(text, "jvm_threads_state", "state", states, Long::longValue);
  }

  private static void process(MetricsText text) {
    ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
    text.metric(GAUGE, "jvm_classes_loaded", classes.getLoadedClassCount());
    text.metric(COUNTER, "jvm_classes_loaded_total", classes.getTotalLoadedClassCount());
    text.metric(COUNTER, "jvm_classes_unloaded_total", classes.getUnloadedClassCount());
    RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    text.type("jvm_info", GAUGE);
    text.sample(
        "jvm_info",
        1,
        "version",
        Runtime.version(),
        "vendor",
        runtime.getVmVendor(),
        "runtime",
        runtime.getVmName());
    text.metric(GAUGE, "process_start_time_seconds", runtime.getStartTime() / 1e3);
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
      text.metric(COUNTER, "process_cpu_seconds_total", unix.getProcessCpuTime() / 1e9);
      text.metric(GAUGE, "process_open_fds", unix.getOpenFileDescriptorCount());
      text.metric(GAUGE, "process_max_fds", unix.getMaxFileDescriptorCount());
      text.metric(GAUGE, "process_virtual_memory_bytes", unix.getCommittedVirtualMemorySize());
    }
  }
}
