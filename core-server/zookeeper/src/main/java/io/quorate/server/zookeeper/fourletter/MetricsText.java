package io.quorate.server.zookeeper.fourletter;

import java.util.Map;

/** Writes metrics in the text format of Prometheus. */
record MetricsText(StringBuilder out) {

  /** Begins the samples of a metric. */
  void type(String name, String type) {
    out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  /**
   * @param labels a name, its value, and so on
   */
  void sample(String name, Number value, Object... labels) {
    out.append(name);
    for (int i = 0; i < labels.length; i += 2) {
      String text = labels[i + 1].toString().replaceAll("[\\\\\"\n]", "_");
      out.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"").append(text).append('"');
    }
    out.append(labels.length == 0 ? " " : "} ").append(value.doubleValue()).append('\n');
  }

  void metric(String type, String name, Number value) {
    type(name, type);
    sample(name, value);
  }

  /** Writes the figures that are numbers. */
  void metrics(String type, Map<String, Object> figures) {
    figures.forEach(
        (name, value) -> {
          if (value instanceof Number number) {
            metric(type, name, number);
          }
        });
  }
}
