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

  /** Decides which shared options the command has, and whether it runs in the shell. */
  Connection connection() default Connection.SESSION;

  /** Whether the command writes log lines. For a short one, they would only repeat its error. */
  boolean logs() default false;

  /** The sections of the help, in their order. */
  enum Group {
    LOCKS("Locks and leaders"),
    RECIPES("Configuration, services and queues"),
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

  /** How a command reaches the servers. */
  enum Connection {
    /** It uses any session, also that of the shell. */
    SESSION,
    /** It exists only in the shell. */
    SHELL,
    /** It opens its own connection, so it does not run in the shell. */
    OWN,
    /** It talks to no server, and does not run in the shell. */
    NONE;

    public boolean isAvailable(boolean inShell) {
      return this == SESSION || (this == SHELL) == inShell;
    }
  }
}
