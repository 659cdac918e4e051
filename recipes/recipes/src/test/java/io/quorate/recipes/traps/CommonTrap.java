package io.quorate.recipes.traps;

import java.util.Locale;

/** Failures that every recipe must handle. */
enum CommonTrap {
  C1("The answer to a write is lost. Exactly one znode results."),
  C2("The session ends before that write is retried. Its znode is not adopted."),
  C3("The answer to a release or a later write is lost. It counts once."),
  C4("The caller gives up while no server answers. Nothing is left behind."),
  C5("The client reconnects within its session. Znodes stay, and no listener is called."),
  C6("The session ends. This is reported once."),
  C7("The session ends before a request is sent. The next session sends it once."),
  C8("The network drops all bytes. The safe deadline passes before another client takes over."),
  C9("The client's wall clock jumps. No recipe reads it."),
  C10("The process is paused beyond its session. Its next check reports the loss."),
  C11("A wait is interrupted. It ends at once and leaves nothing behind."),
  C12("It is closed twice, early or with its client. Waits end, and nothing is left."),
  C13("Another client deletes its znode. It notices that."),
  C14("Its unused parents are deleted. It creates them again."),
  C15("A permission is missing. It reports that, without a busy loop."),
  C16("It is started, cancelled and closed many times. No watch or znode is left."),
  C17("One of many waiters leaves. The others do not all wake up."),
  C17B("The connection of many waiters breaks. They do not all read again."),
  C18("A listener throws or blocks. Other listeners are still called."),
  C19("A listener closes the recipe and starts another. There is no deadlock."),
  C20("Its server is cut off from the others. It decides nothing there."),
  C21("No server is reachable. A wait ends in time."),
  C22("Sequence numbers overflow. The order holds."),
  C23("Paths have unusual names and a namespace. It still works."),
  C24("Requests are retried. One timeout limits all attempts."),
  C25("The servers restart one by one. It keeps working."),
  C26("One client has a hundred instances. They start no threads.");

  final String text;

  CommonTrap(String text) {
    this.text = text;
  }

  /** The id of the trap as the documentation writes it. */
  String id() {
    return name().replace("B", "b");
  }

  String pathPart() {
    return name().toLowerCase(Locale.ROOT);
  }
}
