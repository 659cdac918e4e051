package io.quorate.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Fuzzes snapshot records. A state that loads must be written back as the same bytes. */
public final class SnapshotTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (int commands : new int[] {0, 1, 10, 100, 250}) {
      StateMachine state = new StateMachine();
      for (Command command : SnapshotCodecTest.commands(commands, commands)) {
        SnapshotCodecTest.apply(state, command);
      }
      seeds.add(
          FuzzInput.seed(SnapshotCodecTest.bytes(SnapshotCodecTest.snapshot(state)), commands));
    }
    return seeds;
  }

  @Override
  public boolean run(FuzzInput input) {
    int pieceBytesMax = input.below(256);
    byte[] bytes = input.rest();
    StateMachine state;
    try {
      SnapshotLoader loader = new SnapshotLoader();
      FuzzInput.pieces(bytes, pieceBytesMax)
          .forEach(piece -> loader.accept(ByteBuffer.wrap(piece)));
      state = loader.finish();
    } catch (IllegalArgumentException e) {
      return false;
    }
    assertThat(SnapshotCodecTest.bytes(SnapshotCodecTest.snapshot(state))).isEqualTo(bytes);
    return true;
  }
}
