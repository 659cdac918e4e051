package io.quorate.recipes.config;

/** A JSON, YAML or properties document is broken. The message never quotes the document. */
public final class DocumentSyntaxException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** The line of the error. */
  private final int line;

  /** The column of the error. */
  private final int column;

  DocumentSyntaxException(String key, int line, int column, String problem) {
    super(key + ", line " + line + ", column " + column + ": " + problem);
    this.line = line;
    this.column = column;
  }

  static DocumentSyntaxException at(String key, String text, int index, String problem) {
    String start = text.substring(0, index).replace("\r\n", "\n").replace('\r', '\n');
    int line = 1 + (int) start.chars().filter(c -> c == '\n').count();
    int column = start.length() - start.lastIndexOf('\n');
    return new DocumentSyntaxException(key, line, column, problem);
  }

  /** {@return the line of the error, counted from 1} */
  public int line() {
    return line;
  }

  /** {@return the column of the error, counted from 1} */
  public int column() {
    return column;
  }
}
