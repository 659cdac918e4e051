/**
 * Tests for the architecture rules of all modules.
 *
 * <p>Each module has an {@code ArchitectureTest} that extends {@link
 * io.quorate.architecture.ArchitectureContract}. {@code docs/arrows.txt} lists the allowed
 * dependencies between packages. This package is part of quorate-client's test jar.
 */
@NullMarked
package io.quorate.architecture;

import org.jspecify.annotations.NullMarked;
