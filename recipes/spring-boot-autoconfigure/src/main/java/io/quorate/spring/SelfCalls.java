package io.quorate.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.util.ReflectionUtils;

/**
 * Finds calls of an advised method on {@code this}. Such a call bypasses the proxy, so the method
 * would run without its lock.
 *
 * <p>It finds direct calls, lambdas and method references in the bean's classes and their inner
 * classes. It does not follow {@code this} into other classes, fields, results or collections.
 */
final class SelfCalls {
  /** Stands for {@code this}. Its type differs from all that the interpreter creates. */
  private static final BasicValue THIS = new BasicValue(Type.getObjectType("this"));

  /**
   * A call of a method.
   *
   * @param beanAt the positions of the bean among the arguments, which begin with the receiver
   */
  private record Call(ClassNode type, MethodNode method, List<Integer> beanAt) {}

  private final Class<?> beanType;
  private final Map<String, AdvisedMethod> bySignature = new HashMap<>();
  private final Set<String> supertypes = new LinkedHashSet<>();
  private final Map<String, Optional<ClassNode>> classes = new HashMap<>();

  private final Set<Call> seen = new HashSet<>();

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
    new SelfCalls(beanType, methods).run();
  }

  private void run() {
    addSupertypes(beanType);
    supertypes.forEach(this::analyzeClass);
  }

  static String signature(Method method) {
    return method.getName() + Type.getMethodDescriptor(method);
  }

  private void addSupertypes(@Nullable Class<?> type) {
    if (type != null && type != Object.class && supertypes.add(Type.getInternalName(type))) {
      addSupertypes(type.getSuperclass());
      Stream.of(type.getInterfaces()).forEach(this::addSupertypes);
    }
  }

  /** Assumes that each method of a class and of its inner classes is called. */
  private void analyzeClass(String name) {
    ClassNode type = load(name).orElse(null);
    if (type == null) {
      return;
    }
    for (MethodNode method : type.methods) {
      if ((method.access & Opcodes.ACC_BRIDGE) == 0) {
        boolean onBean = supertypes.contains(name) && !isStatic(method);
        analyze(new Call(type, method, onBean ? List.of(0) : List.of()));
      }
    }
    type.innerClasses.stream()
        .map(inner -> inner.name)
        .filter(inner -> inner.startsWith(name + "$"))
        .forEach(this::analyzeClass);
  }

  /** Returns whether Kotlin has generated a class for a reference such as {@code this::run}. */
  private static boolean isKotlinReference(ClassNode type) {
    return String.valueOf(type.superName).matches("kotlin/jvm/internal/.*FunctionReference.*");
  }

  private static boolean isStatic(MethodNode method) {
    return (method.access & Opcodes.ACC_STATIC) != 0;
  }

  private Optional<ClassNode> load(String name) {
    return classes.computeIfAbsent(name, missing -> Optional.ofNullable(read(beanType, name)));
  }

  /** Returns null for a generated class, which has no class file. */
  static @Nullable ClassNode read(Class<?> beanType, String name) {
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

  private void analyze(Call call) {
    if (!seen.add(call)) {
      return;
    }
    TrackingThis interpreter = new TrackingThis(call);
    try {
      new Analyzer<>(interpreter).analyze(call.type().name, call.method());
    } catch (AnalyzerException e) {
      throw new IllegalStateException(
          "Cannot analyze " + call.type().name + "." + call.method().name, e);
    }
    if (interpreter.bypassed != null) {
      throw interpreter.bypassed.refusal(
          ("%s.%s calls it directly, which bypasses Spring's proxy. Move one of the two methods"
                  + " to another bean, or call it on the bean that you inject with @Lazy.")
              .formatted(Type.getObjectType(call.type().name).getClassName(), call.method().name),
          null);
    }
    interpreter.callees.forEach(this::analyze);
  }

  /** Returns the method that an instruction calls or refers to. */
  static @Nullable Handle target(AbstractInsnNode instruction) {
    if (instruction instanceof MethodInsnNode call) {
      int tag =
          switch (call.getOpcode()) {
            case Opcodes.INVOKESTATIC -> Opcodes.H_INVOKESTATIC;
            case Opcodes.INVOKESPECIAL -> Opcodes.H_INVOKESPECIAL;
            default -> Opcodes.H_INVOKEVIRTUAL;
          };
      return new Handle(tag, call.owner, call.name, call.desc, call.itf);
    }
    return instruction instanceof InvokeDynamicInsnNode lambda
            && lambda.bsmArgs.length > 1
            && lambda.bsmArgs[1] instanceof Handle reference
        ? reference
        : null;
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

  /** Follows {@code this} through one method. */
  private final class TrackingThis extends BasicInterpreter {
    private final Call caller;

    /** The methods to which it passes the bean, and that we follow. */
    private final List<Call> callees = new ArrayList<>();

    private int parameters;
    private @Nullable AdvisedMethod bypassed;

    TrackingThis(Call caller) {
      super(Opcodes.ASM9);
      this.caller = caller;
    }

    @Override
    public BasicValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
      return caller.beanAt().contains(parameters++) ? THIS : newValue(type);
    }

    @Override
    public BasicValue unaryOperation(AbstractInsnNode instruction, BasicValue value)
        throws AnalyzerException {
      if (instruction.getOpcode() == Opcodes.CHECKCAST) {
        return value;
      }
      return instruction instanceof FieldInsnNode field && hasBean(field, value)
          ? THIS
          : super.unaryOperation(instruction, value);
    }

    private boolean hasBean(FieldInsnNode field, BasicValue owner) {
      boolean isOuter =
          field.name.startsWith("this$")
              && supertypes.contains(Type.getType(field.desc).getInternalName());
      // We call the methods of a Kotlin reference with the bean in place of the reference.
      return isOuter || (THIS.equals(owner) && isKotlinReference(caller.type()));
    }

    @Override
    public BasicValue naryOperation(AbstractInsnNode instruction, List<? extends BasicValue> values)
        throws AnalyzerException {
      Handle target = target(instruction);
      List<Integer> beanAt =
          IntStream.range(0, values.size())
              .filter(i -> THIS.equals(values.get(i)))
              .boxed()
              .toList();
      if (target != null && !beanAt.isEmpty()) {
        follow(instruction, target, beanAt);
      }
      return super.naryOperation(instruction, values);
    }

    private void follow(AbstractInsnNode instruction, Handle target, List<Integer> beanAt) {
      String signature = target.getName() + target.getDesc();
      boolean isOwn = supertypes.contains(target.getOwner());
      AdvisedMethod callee = bySignature.get(signature);
      if (isOwn
          && callee != null
          && beanAt.contains(0)
          && target.getTag() != Opcodes.H_INVOKESTATIC) {
        MethodNode method = caller.method();
        boolean onBean = !isStatic(method) && supertypes.contains(caller.type().name);
        if (!isCovered(
            instruction, callee, onBean ? bySignature.get(method.name + method.desc) : null)) {
          bypassed = callee;
        }
      } else if (isOwn || target.getOwner().equals(caller.type().name)) {
        // Lambdas and Kotlin's default arguments get the bean as a parameter.
        add(target.getOwner(), method -> signature.equals(method.name + method.desc), beanAt);
      } else if (target.getName().equals("<init>")
          && target.getOwner().startsWith(caller.type().name + "$")) {
        // Kotlin generates these classes for references and for inlined lambdas.
        boolean isReference =
            load(target.getOwner()).filter(SelfCalls::isKotlinReference).isPresent();
        add(target.getOwner(), method -> true, isReference ? List.of(0) : List.of());
      }
    }

    private void add(String owner, Predicate<MethodNode> methods, List<Integer> beanAt) {
      load(owner)
          .ifPresent(
              type ->
                  type.methods.stream()
                      .filter(methods)
                      .forEach(it -> callees.add(new Call(type, it, beanAt))));
    }

    @Override
    public BasicValue merge(BasicValue one, BasicValue other) {
      return THIS.equals(one) || THIS.equals(other) ? THIS : super.merge(one, other);
    }
  }
}
