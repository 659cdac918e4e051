package io.quorate.recipes.config;

/** A JSON, YAML or properties document is broken. The message never quotes the document. */
public final class DocumentSyntaxException extends IllegalArgumentException {
  /** The line of the error. */
  private final int line;

  /** The column of the error. */
  private final int column;

  /**
   * Creates the exception.
   *
   * @param key the name of the document
   * @param line the line of the error, counted from 1
   * @param column the column of the error, counted from 1
   * @param problem a sentence that does not quote the document
   */
  public DocumentSyntaxException(String key, int line, int column, String problem) {
    super(key + ", line " + line + ", column " + column + ": " + problem);
    this.line = line;
    this.column = column;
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
