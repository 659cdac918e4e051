/**
 * The interface between the fuzzer and the readers of files and messages. A {@link
 * io.quorate.server.fuzz.FuzzTarget} is in the package of the code that it tests. The module {@code
 * system-tests} runs all of them with Jazzer.
 */
@NullMarked
package io.quorate.server.fuzz;

import org.jspecify.annotations.NullMarked;
