/** The commands demo and ensemble, which run several servers on one machine. */
@NullMarked
package io.quorate.server.cli.demo;

import org.jspecify.annotations.NullMarked;
