package io.quorate.spring.config;

import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * The first property source of an environment. It takes a {@link Run} to the resolver, and sees
 * each key for which the environment is asked.
 *
 * <p>The bootstrap context cannot carry the run, because its package differs in Spring Boot 3 and
 * 4. The source lists no keys, because Spring Boot binds differently beside an unlistable source.
 */
final class ImportSource extends EnumerablePropertySource<ImportSource.Run> {
  /** The name of the source, and of its only property. */
  static final String NAME = "quorate-import";

  private final Consumer<String> onAsked;

  /**
   * What one run of Spring Boot's loading may read.
   *
   * @param lookup gets the properties that Spring Boot has loaded so far
   * @param isCheck whether the values are only checked, so that they must have no effect
   */
  record Run(Function<Binder, Lookup> lookup, ImportRules rules, boolean isCheck) {
    /** Returns null without a {@code SpringApplication}. */
    static @Nullable Run of(Binder binder) {
      return binder.bind(NAME, Run.class).orElse(null);
    }
  }

  ImportSource(Run run, Consumer<String> onAsked) {
    super(NAME, run);
    this.onAsked = onAsked;
  }

  @Override
  public String[] getPropertyNames() {
    return new String[0];
  }

  @Override
  public @Nullable Object getProperty(String key) {
    onAsked.accept(key);
    return key.equals(NAME) ? source : null;
  }
}
