package io.quorate.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Source code without comments and literals, for rules that cannot be checked on class files. */
final class SourceText {
  private static final Pattern NOISE =
      Pattern.compile(
          "\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\\\n"
              + "])*\"|'(?:\\\\.|[^'\\\\\\n"
              + "])+'|//[^\\n"
              + "]*|/\\*.*?\\*/",
          Pattern.DOTALL);

  private SourceText() {}

  static String withoutComments(Path file) throws IOException {
    return withoutComments(Files.readString(file));
  }

  static String withoutComments(String source) {
    return NOISE.matcher(source).replaceAll(" ");
  }
}
