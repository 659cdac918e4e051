package io.quorate.spring;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;
import org.springframework.core.ReactiveAdapter;

/**
 * Finds calls that let the result of an asynchronous method end before its work. The grant would
 * end with the result. It reads the method, its lambdas, and the methods that they call in the same
 * class.
 */
final class EarlyResults {
  private static final Set<String> FOREIGN_WORK =
      Set.of("fromFuture", "fromCompletionStage", "mono");

  private static final Set<String> TIMEOUTS =
      Set.of("timeout", "or", "takeUntilOther", "firstWithSignal", "firstWithValue", "take");

  private final AdvisedMethod advised;
  private final ClassNode type;
  private final Set<MethodNode> seen = new HashSet<>();
  private @Nullable String foreignWork;
  private boolean hasTimeout;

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
    } else if (owner.startsWith("reactor/core/publisher/")
        || owner.startsWith("kotlinx/coroutines/reactor/")) {
      checkOperator(name.replace("$default", ""));
    }
  }

  private void checkOperator(String name) {
    if (FOREIGN_WORK.contains(name)) {
      foreignWork = name;
    }
    hasTimeout |= TIMEOUTS.contains(name);
    ReactiveAdapter adapter = ResultShape.adapter(advised);
    if (foreignWork == null || adapter == null) {
      return;
    }
    String problem = "It calls " + foreignWork + ", whose work continues after a cancellation. ";
    if (advised.has(LeaderOnly.class)) {
      throw advised.refusal(
          problem + "A leader that steps down cancels its pipelines. Return a CompletableFuture.",
          null);
    } else if (hasTimeout) {
      throw advised.refusal(problem + "Apply the timeout in the caller of this method.", null);
    } else if (adapter.isMultiValue()) {
      throw advised.refusal(problem + "Return a Mono, which runs to its end.", null);
    }
  }
}
