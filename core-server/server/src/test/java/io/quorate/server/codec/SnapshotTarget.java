package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.Damage;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Fuzzes snapshot records. A state that loads must be written back as the same bytes. */
public final class SnapshotTarget implements FuzzTarget {
  private final List<byte[]> valid = new ArrayList<>();

  public SnapshotTarget() {
    for (int commands : new int[] {0, 1, 10, 100, 400}) {
      StateMachine state = new StateMachine();
      for (Command command : SnapshotCodecTest.commands(commands, commands)) {
        SnapshotCodecTest.apply(state, command);
      }
      valid.add(SnapshotCodecTest.bytes(SnapshotCodecTest.snapshot(state)));
    }
  }

  @Override
  public String name() {
    return "snapshot";
  }

  @Override
  public boolean run(Damage damage) {
    byte[] bytes = damage.of(valid);
    int cut = damage.random().nextInt(bytes.length + 1);
    StateMachine state;
    try {
      SnapshotLoader loader = new SnapshotLoader();
      loader.accept(ByteBuffer.wrap(bytes, 0, cut));
      loader.accept(ByteBuffer.wrap(bytes, cut, bytes.length - cut));
      state = loader.finish();
    } catch (IllegalArgumentException e) {
      return false;
    }
    assertThat(SnapshotCodecTest.bytes(SnapshotCodecTest.snapshot(state))).isEqualTo(bytes);
    return true;
  }

  @Override
  public String toString() {
    return name();
  }
}
