package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.Damage;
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
  private final List<byte[]> valid = new ArrayList<>();

  public CommandTarget() {
    commands.forEach(command -> valid.add(CommandCodec.encode(command)));
    CommandCodecTest.golden()
        .forEach(arguments -> valid.add(CommandCodec.encode((Command) arguments.get()[0])));
  }

  @Override
  public String name() {
    return "command";
  }

  @Override
  public boolean run(Damage damage) {
    int before = damage.random().nextInt(COMMANDS);
    boolean next = damage.random().nextBoolean();
    byte[] bytes = next ? damage.of(valid.get(before), valid) : damage.of(valid);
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

  @Override
  public String toString() {
    return name();
  }
}
