package io.quorate.server.adversary;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.WriteOp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The servers under attack. A subclass decides what it measures. */
abstract class Arena {
  /** All attacks create their znodes below this one. */
  static final String ROOT = "/adversary";

  static final String QUOTA_ROOT = "/zookeeper/quota" + ROOT;

  /** The value of {@code limits.memory.budget}. */
  final long budgetBytes;

  /** Whether the attacks have their full size. Otherwise they are just large enough to measure. */
  final boolean isFull;

  private final List<Attacker> attackers = new ArrayList<>();

  Arena(long budgetBytes, boolean isFull) {
    this.budgetBytes = budgetBytes;
    this.isFull = isFull;
  }

  /** Returns the client port of a server. */
  abstract int port();

  /**
   * Runs requests whose work must be bounded.
   *
   * @param requests returns the bytes that the attacker has sent to cause this work
   */
  abstract void strike(String name, LongSupplier requests);

  /**
   * Checks that the memory which an attack has left on the servers is accounted for and within the
   * budget.
   */
  abstract void checkHeap(String name);

  /** Runs requests whose memory must be counted even while their entry is applied. */
  abstract void checkHeapDuring(String name, Runnable requests);

  final Attacker connect(Attacker.Protocol protocol) {
    Attacker attacker = new Attacker(protocol, port());
    attackers.add(attacker);
    return attacker;
  }

  /** Runs an attack, and then ends its sessions. */
  final void run(Attacks.Attack attack) {
    connect(Attacker.Protocol.NATIVE)
        .send(List.of(new WriteOp.Create(ROOT, null, CreateMode.PERSISTENT)));
    try {
      attack.script().accept(this);
    } finally {
      attackers.forEach(Attacker::close);
      attackers.clear();
    }
  }
}
