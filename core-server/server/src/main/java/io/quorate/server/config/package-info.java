/**
 * The configuration of a server, read from one file at the start.
 *
 * <p>{@link io.quorate.server.config.ServerConfig} contains all settings. Each part of the server
 * takes one of its sections. To add a setting, add a component with a {@link
 * io.quorate.server.config.Setting} annotation. All classes are immutable and thread-safe, except
 * the parser.
 */
@NullMarked
package io.quorate.server.config;

import org.jspecify.annotations.NullMarked;
