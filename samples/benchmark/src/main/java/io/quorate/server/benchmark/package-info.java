/** Measures single operations inside one JVM, without network and disk. */
@org.jspecify.annotations.NullMarked
package io.quorate.server.benchmark;
