package io.quorate.spring;

import java.util.HashSet;
import java.util.Set;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Finds calls that let the result of an asynchronous method end before its work. The grant would
 * end with the result. It reads the method, its lambdas, and the methods that they call in the same
 * class.
 */
final class EarlyResults {
  private final AdvisedMethod advised;
  private final ClassNode type;
  private final Set<MethodNode> seen = new HashSet<>();

  private EarlyResults(AdvisedMethod advised, ClassNode type) {
    this.advised = advised;
    this.type = type;
  }

  /**
   * @throws IllegalStateException if the method has such a call
   */
  static void requireNone(AdvisedMethod advised) {
    ClassNode type =
        SelfCalls.read(
            advised.beanType(), Type.getInternalName(advised.method().getDeclaringClass()));
    if (type != null && ResultShape.isLater(advised.method().getReturnType())) {
      new EarlyResults(advised, type).visit(SelfCalls.signature(advised.method()));
    }
  }

  private void visit(String signature) {
    for (MethodNode method : type.methods) {
      if (signature.equals(method.name + method.desc) && seen.add(method)) {
        method.instructions.forEach(this::check);
      }
    }
  }

  private void check(AbstractInsnNode instruction) {
    Handle target = SelfCalls.target(instruction);
    if (target == null) {
      return;
    }
    String owner = target.getOwner();
    String name = target.getName();
    if (owner.equals(type.name)) {
      visit(name + target.getDesc());
    } else if (owner.equals("java/util/concurrent/CompletableFuture")
        && name.matches("orTimeout|completeOnTimeout")) {
      throw advised.refusal(
          "It calls "
              + name
              + ", which ends a future while its work still runs."
              + " Apply the timeout in the caller of this method.",
          null);
    } else if (owner.equals("reactor/core/publisher/Mono")
        && name.matches("fromFuture|fromCompletionStage")
        && ResultShape.adapter(advised) != null) {
      throw advised.refusal(
          "It calls "
              + name
              + ", whose work continues after a cancellation."
              + " Return a CompletableFuture, and convert it in the caller.",
          null);
    }
  }
}
