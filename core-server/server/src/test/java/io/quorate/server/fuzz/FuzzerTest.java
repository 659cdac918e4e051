package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Goal: the fuzzer finds each kind of bug that it looks for, in a reader that has this bug. */
class FuzzerTest {
  private static final int CASES = 2_000;

  /** Reads a length and then that many bytes. */
  private interface Reader {
    void read(ByteBuffer in);
  }

  private static Finding only(Reader reader) throws InterruptedException {
    List<byte[]> valid = List.of(new byte[] {0, 0, 0, 4, 1, 2, 3, 4});
    FuzzTarget target =
        new FuzzTarget() {
          @Override
          public String name() {
            return "mistaken";
          }

          @Override
          public boolean run(Damage damage) {
            try {
              reader.read(ByteBuffer.wrap(damage.of(valid)));
              return true;
            } catch (IllegalArgumentException e) {
              return false;
            }
          }
        };
    Fuzzer fuzzer = new Fuzzer(target, 500);
    AtomicInteger left = new AtomicInteger(CASES);
    fuzzer.run(1, () -> left.getAndDecrement() > 0 && fuzzer.findings().isEmpty());
    assertThat(fuzzer.findings()).hasSize(1);
    return fuzzer.findings().get(0);
  }

  @Test
  void undocumentedException_isFoundAndComesAgain() throws InterruptedException {
    Reader trusting =
        in -> {
          int length = in.remaining() < 4 ? 0 : Math.min(64, in.getInt());
          in.get(new byte[Math.max(0, length)]);
        };

    Finding finding = only(trusting);

    assertThat(finding.problem()).isInstanceOf(java.nio.BufferUnderflowException.class);
    assertThat(finding.replay())
        .isEqualTo("samples/bin/dev fuzz --target mistaken --case 0x%x", finding.caseSeed());
  }

  @Test
  void lengthThatIsBelieved_isFound() throws InterruptedException {
    Reader trusting =
        in -> {
          int length = in.remaining() < 4 ? 0 : in.getInt();
          if (length > 32 << 20 && new byte[32 << 20].length > in.remaining()) {
            throw new IllegalArgumentException("too short");
          }
        };

    assertThat(only(trusting).problem()).hasMessageContaining("allocated");
  }

  @Test
  void loopWithoutAnEnd_isFound() throws InterruptedException {
    Reader looping =
        in -> {
          while (in.remaining() >= 4 && in.getInt(0) == 0) {
            Thread.onSpinWait();
          }
        };

    assertThat(only(looping).problem()).hasMessageContaining("no end after 500 ms");
  }
}
