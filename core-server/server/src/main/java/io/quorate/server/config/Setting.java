package io.quorate.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a component of a configuration record a setting. This is the only place that mentions it:
 * the parser, the example file and {@code docs/operations/configuration.md} read the annotation.
 *
 * <p>The type of the component and {@link #form} determine how a value is written. Defaults and
 * bounds are written as in a configuration file.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {
  /** Key in the configuration file, such as {@code client.port}. */
  String name() default "";

  /** The form of the value, if the type of the component allows several. */
  Form form() default Form.BY_TYPE;

  /** Default; without one the component is null or 0 unless the file sets it. */
  String value() default "";

  /** Value in the example file; only for settings that every file must have. */
  String example() default "";

  /** Smallest legal value, or shortest secret. */
  String min() default "";

  /** Largest legal value. */
  String max() default "";

  /**
   * What the setting does, for the documentation. Settings without a text are for tests. For a
   * component that is a record with settings of its own, this is the heading.
   */
  String doc() default "";

  /** How a value is written. */
  enum Form {
    /** The usual form of the type, for example a plain number for {@code int}. */
    BY_TYPE,
    /** A number of bytes with a unit, such as {@code 64MiB}. For {@code int} and {@code long}. */
    SIZE,
    /** A host name or an IP address. For {@code String}. */
    HOST
  }
}
