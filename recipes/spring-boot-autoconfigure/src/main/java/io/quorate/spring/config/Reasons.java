package io.quorate.spring.config;

import io.quorate.recipes.config.internal.protocol.Fault;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Explains in one line why values are invalid. Spring puts the useful part deep into the causes.
 */
final class Reasons {
  private Reasons() {}

  /** A fault that other clients may learn, because it has no value and no foreign message. */
  static final class Invalid extends IllegalArgumentException {
    /** Empty if no single key has the fault. */
    final String key;

    final String problem;

    /**
     * @param problem continues the key, as in "is not a number"
     * @param details the text for this process, which can quote values
     */
    Invalid(String key, String problem, String details) {
      super(details.replaceAll("\\s+", " "));
      this.key = key;
      this.problem = problem;
    }
  }

  static Invalid of(Throwable failure) {
    String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    Invalid found = new Invalid("", "the application " + threw(failure), text);
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof Invalid known) {
        return known;
      } else if (each instanceof BindValidationException invalid) {
        return of(invalid.getValidationErrors().getAllErrors());
      } else if (each instanceof UnboundConfigurationPropertiesException unbound) {
        String key = unbound.getUnboundProperties().iterator().next().getName().toString();
        return new Invalid(key, "is unknown", rootMessage(unbound));
      } else if (each instanceof BindException binding) {
        String key = binding.getName().toString();
        found =
            each.getCause() instanceof ConversionFailedException conversion
                ? mismatch(key, conversion.getValue(), conversion.getTargetType().getType(), each)
                : new Invalid(
                    key, "is invalid: its class " + threw(each), key + ": " + rootMessage(each));
      } else if (each instanceof BeansException) {
        found = new Invalid("", "a bean " + threw(each), rootMessage(each));
      }
    }
    return found;
  }

  static Invalid of(List<ObjectError> errors) {
    List<Invalid> all =
        errors.stream().map(Reasons::of).sorted(Comparator.comparing(it -> it.key)).toList();
    String details = all.stream().map(Throwable::getMessage).collect(Collectors.joining("; "));
    return new Invalid(all.get(0).key, all.get(0).problem, details);
  }

  /** The message of a standard constraint can quote its value, and any other can quote anything. */
  private static Invalid of(ObjectError error) {
    String message = String.valueOf(error.getDefaultMessage());
    String broken = "violates " + error.getCode() + "; see the log of the process";
    if (!(error instanceof FieldError field)) {
      return new Invalid(error.getObjectName(), broken, error.getObjectName() + ": " + message);
    }
    String key = keyOf(field);
    Object value = field.getRejectedValue();
    boolean isQuoted =
        !(value instanceof Number)
            && value != null
            && !value.toString().isBlank()
            && message.contains(value.toString());
    boolean isStandard =
        ClassUtils.isPresent("jakarta.validation.constraints." + error.getCode(), null);
    return new Invalid(
        key,
        isQuoted || !isStandard ? broken : message,
        quote(key, field.getRejectedValue()) + " " + message);
  }

  static String keyOf(FieldError error) {
    return error.getObjectName() + "." + DataObjectPropertyName.toDashedForm(error.getField());
  }

  /** Explains a value that cannot be converted. */
  static Invalid mismatch(
      String key, @Nullable Object value, @Nullable Class<?> target, Throwable failure) {
    Class<?> type = target == null ? Object.class : ClassUtils.resolvePrimitiveIfNecessary(target);
    String expected = "a valid " + type.getSimpleName();
    String cause = "";
    if (Number.class.isAssignableFrom(type)) {
      expected = String.valueOf(value).matches("-?[0-9.]+") ? expected : "a number";
    } else if (type == Boolean.class) {
      expected = "true or false";
    } else if (type == Duration.class) {
      expected = "a duration, such as 30s";
    } else if (type == DataSize.class) {
      expected = "a size, such as 10MB";
    } else if (type.isEnum()) {
      expected = "one of " + Arrays.toString(type.getEnumConstants());
    } else {
      cause = " (" + rootMessage(failure) + ")";
    }
    return new Invalid(
        key, "is not " + expected, quote(key, value) + " is not " + expected + cause);
  }

  private static String quote(String key, @Nullable Object value) {
    return key + (value == null ? ": the value" : ": \"" + value + "\"");
  }

  static String threw(Throwable failure) {
    return Fault.threw(NestedExceptionUtils.getMostSpecificCause(failure));
  }

  private static String rootMessage(Throwable failure) {
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    return Objects.requireNonNullElse(root.getMessage(), root.toString());
  }
}
