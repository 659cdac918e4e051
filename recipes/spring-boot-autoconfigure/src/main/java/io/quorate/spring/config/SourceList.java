package io.quorate.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Changes the private list in which Spring keeps the property sources. */
final class SourceList {
  private SourceList() {}

  /**
   * Replaces all sources in one step, so that no reader sees half a release. Spring's methods
   * change one source at a time, so this uses its copy-on-write list directly.
   */
  @SuppressWarnings("unchecked") // the declared type of the field
  static void replace(ConfigurableEnvironment live, Supplier<List<PropertySource<?>>> sources) {
    Object holder = live.getPropertySources();
    holder = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(holder), holder);
    List<PropertySource<?>> list =
        (List<PropertySource<?>>)
            Objects.requireNonNull(
                new DirectFieldAccessor(holder).getPropertyValue("propertySourceList"));
    synchronized (list) {
      List<PropertySource<?>> next = new ArrayList<>(sources.get());
      for (int i = 0; i < list.size(); i++) {
        if (ConfigurationPropertySources.isAttachedConfigurationPropertySource(list.get(i))) {
          next.add(Math.min(i, next.size()), list.get(i));
        }
      }
      PropertySource<?> filler = new PropertySource.StubPropertySource("filler");
      list.addAll(Collections.nCopies(Math.max(0, next.size() - list.size()), filler));
      Iterator<PropertySource<?>> each = next.iterator();
      list.replaceAll(old -> each.hasNext() ? each.next() : filler);
      list.removeIf(filler::equals);
    }
  }
}
