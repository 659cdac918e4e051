package io.quorate.samples.traffic;

import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code samples/bin/dev traffic} is too long for each build, but its mutants must stay valid. */
@Tag("slow")
class WeaknessTest {
  @Test
  void mutants_stillCompile(@TempDir Path work) throws IOException {
    Mutant.compileAll(
        Stream.of(Fault.values())
            .flatMap(fault -> Weakness.against(fault).callerMutants().stream())
            .toList(),
        work);
  }
}
