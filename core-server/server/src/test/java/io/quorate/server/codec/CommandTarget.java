package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;

/**
 * Fuzzes the payloads of entries. A payload that decodes must be canonical and must apply without
 * an exception, because an entry that cannot be applied would stop every server at every start. The
 * resulting state must survive a snapshot.
 */
public final class CommandTarget implements FuzzTarget {
  private static final int COMMANDS = 80;

  private final List<Command> commands = SnapshotCodecTest.commands(5, COMMANDS);

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (int i = 0; i < COMMANDS; i++) {
      seeds.add(FuzzInput.seed(CommandCodec.encode(commands.get(i)), i));
    }
    CommandCodecTest.golden()
        .map(arguments -> CommandCodec.encode((Command) arguments.get()[0]))
        .forEach(bytes -> seeds.add(FuzzInput.seed(bytes, COMMANDS - 1)));
    return seeds;
  }

  @Override
  public boolean run(FuzzInput input) {
    int before = input.below(COMMANDS);
    byte[] bytes = input.rest();
    List<Command> decoded;
    try {
      decoded = CommandCodec.decode(bytes);
    } catch (IllegalArgumentException e) {
      return false;
    }
    assertThat(CommandCodecTest.encoded(decoded)).isEqualTo(bytes);
    StateMachine state = new StateMachine();
    commands.subList(0, before).forEach(earlier -> SnapshotCodecTest.apply(state, earlier));
    if (decoded.stream().allMatch(state::supports)) {
      decoded.forEach(command -> SnapshotCodecTest.apply(state, command));
      assertThat(state.digest()).isEqualTo(state.digestAnew());
      assertThat(SnapshotCodecTest.load(SnapshotCodecTest.snapshot(state)).digest())
          .isEqualTo(state.digest());
    }
    return true;
  }
}
