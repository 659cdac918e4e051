package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page {@code docs/add-an-operation.md} lists every file that its example operation needs. */
class AddAnOperationPageTest {
  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final int FILES_MAX = 12;

  private static final Pattern EXAMPLE = Pattern.compile("\\b(SetExpiry|setExpiry|SET_EXPIRY)\\b");
  private static final Pattern STEP = Pattern.compile("(?m)^\\d+\\. \\[.+?]\\((.+?)\\)");
  private static final Pattern LINK = Pattern.compile("]\\(([^)#]+)");

  @Test
  void steps_areTheFilesThatMentionTheExample() throws IOException {
    List<Path> mentions = new ArrayList<>();
    for (String module :
        List.of("core-client/client", "core-server/server", "core-server/zookeeper")) {
      mentions.addAll(mentions(Path.of("..", "..", module, "src", "main")));
    }

    assertThat(mentions).isNotEmpty();
    assertThat(linked(STEP)).hasSizeLessThanOrEqualTo(FILES_MAX).containsAll(mentions);
  }

  @Test
  void linkedFiles_exist() throws IOException {
    assertThat(linked(LINK)).isNotEmpty().allSatisfy(file -> assertThat(file).isRegularFile());
  }

  private static List<Path> linked(Pattern pattern) throws IOException {
    return pattern
        .matcher(Files.readString(DOCS.resolve("add-an-operation.md")))
        .results()
        .map(link -> DOCS.resolve(link.group(1)).normalize())
        .toList();
  }

  private static List<Path> mentions(Path sources) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(AddAnOperationPageTest::canDefineOperations).toList()) {
        if (EXAMPLE.matcher(Files.readString(file)).find()) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static boolean canDefineOperations(Path file) {
    String path = file.toString().replace('\\', '/');
    return path.endsWith(".java") || path.endsWith(".proto");
  }
}
