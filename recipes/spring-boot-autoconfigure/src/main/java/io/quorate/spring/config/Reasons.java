package io.quorate.spring.config;

import io.quorate.recipes.internal.Passwords;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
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

  static String of(Throwable failure) {
    String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof BindValidationException invalid) {
        return of(invalid.getValidationErrors().getAllErrors());
      }
      if (each instanceof BindException binding) {
        String key = binding.getName().toString();
        text =
            each.getCause() instanceof ConversionFailedException conversion
                ? mismatch(key, conversion.getValue(), conversion.getTargetType().getType(), each)
                : key + ": " + rootMessage(each);
      } else if (each instanceof BeansException) {
        text = rootMessage(each);
      }
    }
    return String.valueOf(text).replaceAll("\\s+", " ");
  }

  static String of(List<ObjectError> errors) {
    return errors.stream().map(Reasons::of).sorted().collect(Collectors.joining("; "));
  }

  private static String of(ObjectError error) {
    return error instanceof FieldError field
        ? quote(keyOf(field), field.getRejectedValue()) + " " + field.getDefaultMessage()
        : error.getObjectName() + ": " + error.getDefaultMessage();
  }

  static String keyOf(FieldError error) {
    return error.getObjectName() + "." + DataObjectPropertyName.toDashedForm(error.getField());
  }

  /** Explains a value that cannot be converted. */
  static String mismatch(
      String key, @Nullable Object value, @Nullable Class<?> target, Throwable failure) {
    Class<?> type = target == null ? Object.class : ClassUtils.resolvePrimitiveIfNecessary(target);
    String expected;
    if (Number.class.isAssignableFrom(type)) {
      expected =
          String.valueOf(value).matches("-?[0-9.]+")
              ? "a valid " + type.getSimpleName()
              : "a number";
    } else if (type == Boolean.class) {
      expected = "true or false";
    } else if (type == Duration.class) {
      expected = "a duration, such as 30s";
    } else if (type == DataSize.class) {
      expected = "a size, such as 10MB";
    } else if (type.isEnum()) {
      expected = "one of " + Arrays.toString(type.getEnumConstants());
    } else {
      expected = "a valid %s (%s)".formatted(type.getSimpleName(), rootMessage(failure));
    }
    return quote(key, value) + " is not " + expected;
  }

  private static String quote(String key, @Nullable Object value) {
    return key
        + (value == null || Passwords.isSecretKey(key) ? ": the value" : ": \"" + value + "\"");
  }

  private static String rootMessage(Throwable failure) {
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    return Objects.requireNonNullElse(root.getMessage(), root.toString());
  }
}
