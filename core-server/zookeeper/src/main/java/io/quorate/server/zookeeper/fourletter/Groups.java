package io.quorate.server.zookeeper.fourletter;

/** The format of a listing in which each key has a list, such as the paths of each session. */
interface Groups {
  /** Writes each key on a line, and its elements on indented lines. */
  static Groups inLines(String afterKey) {
    return new Groups() {
      @Override
      public void begin(Object key, StringBuilder text) {
        text.append(textOf(key)).append(afterKey).append('\n');
      }

      @Override
      public void add(Object element, StringBuilder text) {
        text.append('\t').append(textOf(element)).append('\n');
      }
    };
  }

  private static Object textOf(Object value) {
    return value instanceof Long session ? "0x" + Long.toHexString(session) : value;
  }

  /** Ends the previous group, and begins that of a path or a session id. */
  void begin(Object key, StringBuilder text);

  /** Adds a path or a session id to the group. */
  void add(Object element, StringBuilder text);
}
