package io.quorate.recipes.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class QueueTablesTest {
  @Test
  void page_hasTheDefinitionsThatTheLibraryUses() throws IOException {
    String page = Files.readString(Path.of("..", "..", "docs", "recipes", "queue-sql.md"));

    for (Dialect dialect : Dialect.values()) {
      assertThat(page)
          .containsIgnoringWhitespaces(
              DoneTable.definition(dialect) + ";",
              OutboxTable.definition(dialect) + ";",
              OutboxTable.definitionOfId(dialect) + ";");
    }
  }
}
