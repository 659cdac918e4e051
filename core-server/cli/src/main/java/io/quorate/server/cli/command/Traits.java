package io.quorate.server.cli.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The properties of a top-level command that picocli's annotation cannot express. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Traits {
  /** The section of the help that lists the command. */
  Group group();

  /** Whether the command talks to servers, and so has the options of a connection. */
  boolean connects() default true;

  /** Whether the command writes log lines. For a short one, they would only repeat its error. */
  boolean logs() default false;

  /** The sections of the help, in their order. */
  enum Group {
    LOCKS("Locks and leaders"),
    RECIPES("Configuration and services"),
    ZNODES("Znodes"),
    SERVERS("Run servers"),
    OPERATE("Operate"),
    SECURITY("Security"),
    SHELL("Shell");

    private final String title;

    Group(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }
  }
}
