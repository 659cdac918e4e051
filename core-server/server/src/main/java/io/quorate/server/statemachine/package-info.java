/**
 * The state machine, which executes the committed entries of the log. All servers execute the same
 * entries and must get the same state. So the result depends only on the state and the entry: not
 * on clocks, locales, random numbers or the order of a hash map. Every command has a result, which
 * may be an error; none throws an exception.
 *
 * <p>Confined to the node thread, except {@link io.quorate.server.statemachine.StateView}. Start
 * with {@link io.quorate.server.statemachine.Command}, then {@link
 * io.quorate.server.statemachine.StateMachine}.
 */
@NullMarked
package io.quorate.server.statemachine;

import org.jspecify.annotations.NullMarked;
