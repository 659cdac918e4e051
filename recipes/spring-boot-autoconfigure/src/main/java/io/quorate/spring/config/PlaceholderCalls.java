package io.quorate.spring.config;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells a placeholder such as <code>${key}</code> from other readers of the environment, by private
 * details of Spring's parser. The parser asks for {@code key:default} right before it asks for the
 * key of a placeholder with a default. Thread-safe.
 */
final class PlaceholderCalls {
  private static final String PARSER = "org.springframework.util.PlaceholderParser$";
  private static final String SIMPLE = PARSER + "SimplePlaceholderPart.resolve";
  private static final String NESTED = PARSER + "NestedPlaceholderPart.resolve";
  private static final int FRAMES_MAX = 40;

  @SuppressWarnings("ThreadLocalUsage") // Each application has its own environment.
  private final ThreadLocal<String> previous = ThreadLocal.withInitial(() -> "");

  /**
   * Returns whether a placeholder without a default, or {@code getRequiredProperty}, is asking for
   * a key on this thread. It must see each key for which the environment is asked.
   *
   * @param isWanted selects the keys for which the answer is worth a look at the stack
   */
  boolean hasNoDefault(String key, Predicate<String> isWanted) {
    boolean hasDefault = previous.get().startsWith(key + ":");
    previous.set(key);
    return !hasDefault && isWanted.test(key) && StackWalker.getInstance().walk(this::isRequired);
  }

  private boolean isRequired(Stream<StackWalker.StackFrame> stack) {
    List<String> callers =
        stack.limit(FRAMES_MAX).map(it -> it.getClassName() + "." + it.getMethodName()).toList();
    // Around and within a nested placeholder, we cannot see whether there is a default.
    return callers.stream().anyMatch(it -> it.equals(SIMPLE) || it.endsWith(".getRequiredProperty"))
        && !callers.contains(NESTED);
  }
}
