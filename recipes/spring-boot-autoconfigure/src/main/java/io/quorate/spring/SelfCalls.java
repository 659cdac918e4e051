package io.quorate.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.BasicInterpreter;
import org.objectweb.asm.tree.analysis.BasicValue;
import org.objectweb.asm.tree.analysis.Frame;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.util.ReflectionUtils;

/**
 * Finds calls of an advised method on {@code this}. Such a call bypasses the proxy, so the method
 * would run without its lock.
 *
 * <p>It reads the bytecode of the bean's class, its supertypes and their inner classes. A call on
 * another object, such as an injected proxy of the same bean, is not reported.
 */
final class SelfCalls {
  /** Stands for {@code this}. Its type differs from all that the interpreter creates. */
  private static final BasicValue THIS = new BasicValue(Type.getObjectType("this"));

  private final Class<?> beanType;
  private final Map<String, AdvisedMethod> bySignature = new HashMap<>();
  private final Set<String> supertypes = new HashSet<>();
  private final Set<String> visited = new HashSet<>();

  private SelfCalls(Class<?> beanType, List<AdvisedMethod> methods) {
    this.beanType = beanType;
    methods.forEach(each -> bySignature.put(signature(each.method()), each));
    // A supertype calls a generic method by its erased signature.
    ReflectionUtils.doWithMethods(
        beanType,
        bridge -> {
          AdvisedMethod bridged =
              bySignature.get(signature(BridgeMethodResolver.findBridgedMethod(bridge)));
          if (bridged != null) {
            bySignature.put(signature(bridge), bridged);
          }
        },
        Method::isBridge);
  }

  /**
   * @throws IllegalStateException if the class calls one of its advised methods directly
   */
  static void requireNone(Class<?> beanType, List<AdvisedMethod> methods) {
    SelfCalls calls = new SelfCalls(beanType, methods);
    calls.addSupertypes(beanType);
    calls.supertypes.forEach(name -> calls.scan(name, true));
  }

  private static String signature(Method method) {
    return method.getName() + Type.getMethodDescriptor(method);
  }

  private void addSupertypes(@Nullable Class<?> type) {
    if (type != null && type != Object.class && supertypes.add(Type.getInternalName(type))) {
      addSupertypes(type.getSuperclass());
      Stream.of(type.getInterfaces()).forEach(this::addSupertypes);
    }
  }

  private void scan(String name, boolean isBean) {
    ClassNode type = read(name);
    if (type == null) {
      return;
    }
    for (MethodNode caller : type.methods) {
      boolean suspect =
          (caller.access & Opcodes.ACC_BRIDGE) == 0
              && Stream.of(caller.instructions.toArray())
                  .anyMatch(each -> callee(each) != null || staticCallee(each, type) != null);
      if (suspect) {
        scan(type, caller, isBean && (caller.access & Opcodes.ACC_STATIC) == 0 ? 0 : -1);
      }
    }
    type.innerClasses.stream()
        .map(inner -> inner.name)
        .filter(inner -> inner.startsWith(name + "$") && inner.indexOf('$', name.length() + 1) < 0)
        .forEach(inner -> scan(inner, false));
  }

  /** Returns null for a generated class, which has no class file. */
  private @Nullable ClassNode read(String name) {
    try (InputStream file = beanType.getResourceAsStream("/" + name + ".class")) {
      if (file == null) {
        return null;
      }
      byte[] bytes = file.readAllBytes();
      // ASM rejects versions that are newer than itself, although the instructions are the same.
      bytes[7] = (byte) Math.min(bytes[7], Opcodes.V17);
      ClassNode type = new ClassNode();
      new ClassReader(bytes).accept(type, ClassReader.SKIP_DEBUG);
      return type;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the class " + name, e);
    }
  }

  /**
   * @param thisLocal the local variable that holds the bean, or -1
   */
  private void scan(ClassNode type, MethodNode caller, int thisLocal) {
    String owner = type.name;
    if (!visited.add(owner + caller.name + caller.desc + thisLocal)) {
      return;
    }
    Frame<BasicValue>[] frames;
    try {
      frames = new Analyzer<>(new TrackingThis(thisLocal)).analyze(owner, caller);
    } catch (AnalyzerException e) {
      throw new IllegalStateException("Cannot analyze " + owner + "." + caller.name, e);
    }
    AdvisedMethod advisedCaller =
        thisLocal == 0 ? bySignature.get(caller.name + caller.desc) : null;
    for (int i = 0; i < frames.length; i++) {
      AbstractInsnNode instruction = caller.instructions.get(i);
      if (frames[i] == null) {
        continue;
      }
      List<BasicValue> arguments = arguments(instruction, frames[i]);
      MethodNode helper = staticCallee(instruction, type);
      if (helper != null && arguments.contains(THIS)) {
        // Kotlin compiles lambdas and default arguments to static methods.
        int local =
            arguments.subList(0, arguments.indexOf(THIS)).stream()
                .mapToInt(BasicValue::getSize)
                .sum();
        scan(type, helper, local);
      }
      AdvisedMethod callee = callee(instruction);
      if (callee != null
          && arguments.indexOf(THIS) == 0
          && !isCovered(instruction, callee, advisedCaller)) {
        throw callee.refusal(
            ("%s.%s calls it directly, which bypasses Spring's proxy. Move one of the two methods"
                    + " to another bean, or call it on the bean that you inject with @Lazy.")
                .formatted(Type.getObjectType(owner).getClassName(), caller.name),
            null);
      }
    }
  }

  /** Returns the advised method that an instruction calls or refers to. */
  private @Nullable AdvisedMethod callee(AbstractInsnNode instruction) {
    Handle target = target(instruction);
    return target == null || target.getTag() == Opcodes.H_INVOKESTATIC
        ? null
        : bySignature.get(target.getName() + target.getDesc());
  }

  /** Returns the static method of the same class that an instruction calls or refers to. */
  private static @Nullable MethodNode staticCallee(AbstractInsnNode instruction, ClassNode type) {
    Handle target = target(instruction);
    if (target == null
        || target.getTag() != Opcodes.H_INVOKESTATIC
        || !target.getOwner().equals(type.name)) {
      return null;
    }
    return type.methods.stream()
        .filter(each -> each.name.equals(target.getName()) && each.desc.equals(target.getDesc()))
        .findFirst()
        .orElse(null);
  }

  private static @Nullable Handle target(AbstractInsnNode instruction) {
    if (instruction instanceof MethodInsnNode call) {
      int tag =
          call.getOpcode() == Opcodes.INVOKESTATIC
              ? Opcodes.H_INVOKESTATIC
              : Opcodes.H_INVOKEVIRTUAL;
      return new Handle(tag, call.owner, call.name, call.desc, call.itf);
    }
    return instruction instanceof InvokeDynamicInsnNode lambda
            && lambda.bsmArgs.length > 1
            && lambda.bsmArgs[1] instanceof Handle reference
        ? reference
        : null;
  }

  /** Returns the receiver and the arguments of a call, or the values that a lambda captures. */
  private static List<BasicValue> arguments(AbstractInsnNode instruction, Frame<BasicValue> frame) {
    int count = 0;
    if (instruction instanceof MethodInsnNode call) {
      count =
          Type.getArgumentTypes(call.desc).length
              + (call.getOpcode() == Opcodes.INVOKESTATIC ? 0 : 1);
    } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
      count = Type.getArgumentTypes(lambda.desc).length;
    }
    int top = frame.getStackSize();
    return IntStream.range(top - count, top).mapToObj(frame::getStack).toList();
  }

  /** Returns whether the caller already provides everything that the callee promises. */
  private static boolean isCovered(
      AbstractInsnNode instruction, AdvisedMethod callee, @Nullable AdvisedMethod caller) {
    if (caller == null || !(instruction instanceof MethodInsnNode)) {
      return false;
    }
    if (caller.equals(callee) && instruction.getOpcode() == Opcodes.INVOKESPECIAL) {
      return true; // An overriding method calls super.
    }
    Optional<Locked> needed = locked(callee);
    boolean sameLock =
        needed.isEmpty() || locked(caller).filter(held -> covers(held, needed.get())).isPresent();
    return sameLock
        && ResultShape.of(callee) == ResultShape.VALUE
        && (caller.has(LeaderOnly.class) || !callee.has(LeaderOnly.class))
        && (!callee.has(Fenced.class)
            || (caller.has(Fenced.class) && needed.isEmpty() == locked(caller).isEmpty()));
  }

  private static boolean covers(Locked held, Locked needed) {
    return held.value().equals(needed.value())
        && !needed.value().contains("#{")
        && List.of("0s", held.holdAtLeast()).contains(needed.holdAtLeast());
  }

  private static Optional<Locked> locked(AdvisedMethod method) {
    return method.annotation(Locked.class).synthesize(MergedAnnotation::isPresent);
  }

  /** Follows {@code this} through local variables, casts and the field of an inner class. */
  private final class TrackingThis extends BasicInterpreter {
    private final int thisLocal;

    TrackingThis(int thisLocal) {
      super(Opcodes.ASM9);
      this.thisLocal = thisLocal;
    }

    @Override
    public BasicValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
      return local == thisLocal ? THIS : newValue(type);
    }

    @Override
    public BasicValue unaryOperation(AbstractInsnNode instruction, BasicValue value)
        throws AnalyzerException {
      boolean outer =
          instruction instanceof FieldInsnNode field
              && field.getOpcode() == Opcodes.GETFIELD
              && field.name.startsWith("this$")
              && supertypes.contains(Type.getType(field.desc).getInternalName());
      boolean cast = instruction.getOpcode() == Opcodes.CHECKCAST && THIS.equals(value);
      return outer || cast ? THIS : super.unaryOperation(instruction, value);
    }

    @Override
    public BasicValue merge(BasicValue one, BasicValue other) {
      return THIS.equals(one) || THIS.equals(other) ? THIS : super.merge(one, other);
    }
  }
}
