/**
 * Tests of one or three nodes on one thread, with a clock, disks and a network that the test
 * controls.
 */
@NullMarked
package io.quorate.server.node;

import org.jspecify.annotations.NullMarked;
