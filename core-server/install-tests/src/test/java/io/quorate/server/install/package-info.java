/**
 * Installs Quorate as its users do, with the commands of {@code docs/install.md}. {@code
 * samples/bin/dev install-test} provides the programs and the sandbox.
 */
@NullMarked
package io.quorate.server.install;

import org.jspecify.annotations.NullMarked;
