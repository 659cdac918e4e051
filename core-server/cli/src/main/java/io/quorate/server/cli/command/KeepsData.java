package io.quorate.server.cli.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a command that neither deletes nor replaces data, so its path may end with a slash or a
 * dot. All other commands refuse such a path, because it can come from an empty variable in a
 * script.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface KeepsData {}
