package io.quorate.recipes.traps;

import java.util.Locale;

/** Failures that every recipe must handle. */
enum CommonTrap {
  C1("the answer to a write is lost, the session goes on: one znode, no orphan"),
  C2("the same, and the session ends before the retry: nothing of it is adopted"),
  C3("the answer to the release or to a further write is lost: it counts once"),
  C4("given up while no server answers: nothing is left behind afterwards"),
  C5("disconnected and back within the session: same znodes, no listener is called"),
  C6("the session ends: reported once"),
  C7("the session ends while the request waits in the client: the next session sends it once"),
  C8("bytes vanish silently: the safe deadline passes before another client can own it"),
  C9("the wall clock of the client jumps: no recipe reads it"),
  C10("frozen for longer than the session: the first check afterwards reports the loss"),
  C11("an interrupted wait ends at once and leaves nothing behind"),
  C12("closed twice, early, together with its client: waiters end, nothing is left"),
  C13("another client deletes its znode: noticed"),
  C14("its parents are deleted while unused: created again"),
  C15("no permission: reported, and no busy loop"),
  C16("many cycles of start, cancel and close: no watch and no znode is left"),
  C17("many wait, one leaves: no herd"),
  C17B("many wait, the connection breaks: they do not all read again"),
  C18("a listener throws or blocks: other listeners are called"),
  C19("a listener closes the recipe and starts another: no deadlock"),
  C20("connected to a server that is cut off from the others: it decides nothing there"),
  C21("no server is reachable: a wait ends in time"),
  C22("the numbers of sequential znodes wrap: the order holds"),
  C23("names of all kinds, in a namespace"),
  C24("retry policies: there are none, one timeout limits all"),
  C25("servers restart one after the other: it keeps working"),
  C26("a hundred instances on one client: no threads of their own");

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
