/**
 * The deterministic simulator. It runs whole ensembles with their clients, networks and disks as
 * one sequence of events, which a seed determines.
 *
 * <p>Replication, the node, the state machine, file storage, the codecs and the client's session
 * machine are the real code. Time, randomness, links, disks and crashes are simulated. A run is
 * single-threaded. A {@link io.quorate.server.sim.Scheduler} owns all its state and nothing is
 * static, so runs do not affect each other.
 *
 * <p>Start with {@link io.quorate.server.sim.SimMain} (the command), {@link
 * io.quorate.server.sim.Scheduler} (the events), {@link io.quorate.server.sim.Simulation} (one run)
 * and {@link io.quorate.server.sim.Checker} (the invariants). {@code docs/testing.md} explains how
 * to replay a seed and how to read a trace.
 */
@NullMarked
package io.quorate.server.sim;

import org.jspecify.annotations.NullMarked;
