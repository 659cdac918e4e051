package io.quorate.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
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
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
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
 * <p>It follows {@code this} through the bytecode: into arguments, fields and results. That covers
 * the classes and static methods that Java and Kotlin generate for lambdas, references and default
 * arguments. A call on another object, such as an injected proxy of the same bean, is not reported.
 */
final class SelfCalls {
  /** Stands for {@code this}. Its type differs from all that the interpreter creates. */
  private static final BasicValue THIS = new BasicValue(Type.getObjectType("this"));

  /** The fields of these libraries hold many objects, which we could not tell from the bean. */
  private static final Pattern LIBRARY =
      Pattern.compile("(java|jdk|kotlinx?|reactor|org/springframework)/.*");

  /** Stands for an element of an array or a collection, after the bean was put into any of them. */
  private static final BasicValue ELEMENT = new BasicValue(Type.getObjectType("element"));

  private static final Pattern CONTAINER =
      Pattern.compile(
          "java/lang/Iterable|java/util/(?!Objects|function/|logging/).*|kotlin/collections/.*");

  private static final Pattern REFLECTION =
      Pattern.compile("java/lang/(reflect|invoke)/.*|kotlin/reflect/.*|.*/ReflectionUtils");

  /**
   * A call of a method.
   *
   * @param beanAt the positions of the bean among the arguments, which begin with the receiver
   * @param functions the arguments that are known functions, by their positions
   */
  private record Call(
      ClassNode type,
      MethodNode method,
      List<Integer> beanAt,
      Map<Integer, BasicValue> functions) {}

  private final Class<?> beanType;
  private final Map<String, AdvisedMethod> bySignature = new HashMap<>();
  private final Set<String> supertypes = new LinkedHashSet<>();
  private final Map<String, Optional<ClassNode>> classes = new HashMap<>();

  /** The values that stand for lambdas and Kotlin objects, with the instruction that made each. */
  private final Map<BasicValue, AbstractInsnNode> origins = new HashMap<>();

  /** The values that each lambda has captured. Kotlin wraps its own functions in those of Java. */
  private final Map<AbstractInsnNode, List<BasicValue>> captured = new HashMap<>();

  // These only grow. The analysis repeats until they stay the same.
  private final Set<Call> calls = new LinkedHashSet<>();
  private final Set<Call> returningBean = new HashSet<>();
  private final Set<String> fieldsWithBean = new HashSet<>();
  private final Set<String> constructedWithBean = new HashSet<>();
  private boolean isInContainer;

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
    supertypes.forEach(this::addClass);
    int known;
    do {
      known = facts();
      List.copyOf(calls).forEach(this::analyze);
    } while (facts() > known);
  }

  private int facts() {
    return calls.size()
        + returningBean.size()
        + fieldsWithBean.size()
        + constructedWithBean.size()
        + (isInContainer ? 1 : 0);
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
  private void addClass(String name) {
    ClassNode type = load(name).orElse(null);
    if (type == null) {
      return;
    }
    for (MethodNode method : type.methods) {
      if ((method.access & Opcodes.ACC_BRIDGE) == 0) {
        boolean onBean = supertypes.contains(name) && !isStatic(method);
        calls.add(new Call(type, method, onBean ? List.of(0) : List.of(), Map.of()));
      }
    }
    type.innerClasses.stream()
        .map(inner -> inner.name)
        .filter(inner -> inner.startsWith(name + "$"))
        .forEach(this::addClass);
  }

  private static boolean isStatic(MethodNode method) {
    return (method.access & Opcodes.ACC_STATIC) != 0;
  }

  private Optional<ClassNode> load(String name) {
    return LIBRARY.matcher(name).matches() && !supertypes.contains(name)
        ? Optional.empty()
        : classes.computeIfAbsent(name, missing -> Optional.ofNullable(read(beanType, name)));
  }

  /** Returns a class and its supertypes, in the order in which the JVM looks for a member. */
  private Stream<ClassNode> hierarchy(String name) {
    return load(name).stream()
        .flatMap(
            type ->
                Stream.concat(
                    Stream.of(type),
                    Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                        .flatMap(this::hierarchy)));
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

  private Optional<Call> resolve(
      Handle target, List<Integer> beanAt, Map<Integer, BasicValue> functions) {
    boolean onBean = target.getTag() == Opcodes.H_INVOKEVIRTUAL && beanAt.contains(0);
    return hierarchy(onBean ? Type.getInternalName(beanType) : target.getOwner())
        .flatMap(
            type ->
                type.methods.stream()
                    .filter(
                        each ->
                            each.name.equals(target.getName())
                                && each.desc.equals(target.getDesc()))
                    .map(each -> new Call(type, each, beanAt, functions)))
        .findFirst();
  }

  /** Returns the same name for a field, whichever subclass uses it. */
  private String nameOf(FieldInsnNode field) {
    return hierarchy(field.owner)
            .filter(type -> type.fields.stream().anyMatch(each -> each.name.equals(field.name)))
            .map(type -> type.name)
            .findFirst()
            .orElse(field.owner)
        + "."
        + field.name;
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

  /** Follows {@code this} through one method, and records where it goes. */
  private final class TrackingThis extends BasicInterpreter {
    private final Call caller;
    private int parameters;
    private @Nullable AdvisedMethod bypassed;

    TrackingThis(Call caller) {
      super(Opcodes.ASM9);
      this.caller = caller;
    }

    @Override
    public BasicValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
      int position = parameters++;
      return caller.beanAt().contains(position)
          ? THIS
          : caller.functions().getOrDefault(position, newValue(type));
    }

    @Override
    public BasicValue newOperation(AbstractInsnNode instruction) throws AnalyzerException {
      if (readsBean(instruction)) {
        return THIS;
      }
      if (instruction instanceof TypeInsnNode created
          && load(created.desc)
              .filter(type -> type.superName.endsWith("SuspendLambda"))
              .isPresent()) {
        return function(created.desc, created);
      }
      return instruction instanceof FieldInsnNode field
              && field.name.equals("INSTANCE")
              && field.desc.startsWith("L")
          ? function(field.owner, field)
          : super.newOperation(instruction);
    }

    private BasicValue function(String name, AbstractInsnNode origin) {
      BasicValue value = new BasicValue(Type.getObjectType("function " + name));
      origins.put(value, origin);
      return value;
    }

    @Override
    public BasicValue unaryOperation(AbstractInsnNode instruction, BasicValue value)
        throws AnalyzerException {
      if (instruction.getOpcode() == Opcodes.PUTSTATIC) {
        store((FieldInsnNode) instruction, value);
      }
      if (instruction.getOpcode() == Opcodes.CHECKCAST) {
        return ELEMENT.equals(value) && supertypes.contains(((TypeInsnNode) instruction).desc)
            ? THIS
            : value;
      }
      return readsBean(instruction) ? THIS : super.unaryOperation(instruction, value);
    }

    @Override
    public BasicValue binaryOperation(
        AbstractInsnNode instruction, BasicValue first, BasicValue second)
        throws AnalyzerException {
      if (instruction instanceof FieldInsnNode field) {
        store(field, second);
      }
      if (instruction.getOpcode() == Opcodes.AALOAD && isInContainer) {
        return ELEMENT;
      }
      return super.binaryOperation(instruction, first, second);
    }

    @Override
    public BasicValue ternaryOperation(
        AbstractInsnNode instruction, BasicValue array, BasicValue index, BasicValue value)
        throws AnalyzerException {
      isInContainer |= THIS.equals(value);
      return super.ternaryOperation(instruction, array, index, value);
    }

    private void store(FieldInsnNode field, BasicValue value) {
      // A coroutine saves different variables in L$0. We see them on the path that does not
      // suspend. A suspend lambda also gets its parameters that way, in other methods.
      boolean isSaved =
          field.name.startsWith("L$")
              && !List.of("create", "invoke").contains(caller.method().name);
      if (THIS.equals(value) && !isSaved && fieldsWithBean.add(nameOf(field))) {
        addClass(field.owner);
      }
    }

    private boolean readsBean(AbstractInsnNode instruction) {
      if (!(instruction instanceof FieldInsnNode field)) {
        return false;
      }
      boolean outer =
          field.name.startsWith("this$")
              && supertypes.contains(Type.getType(field.desc).getInternalName());
      // Kotlin keeps the receiver of a function reference in a superclass from its library.
      boolean bound =
          field.name.equals("receiver")
              && caller.type().superName.startsWith("kotlin/")
              && constructedWithBean.contains(caller.type().name);
      return outer
          || bound
          || (!fieldsWithBean.isEmpty() && fieldsWithBean.contains(nameOf(field)));
    }

    @Override
    public BasicValue naryOperation(AbstractInsnNode instruction, List<? extends BasicValue> values)
        throws AnalyzerException {
      Handle target = target(instruction);
      if (target == null) {
        return super.naryOperation(instruction, values);
      }
      if (!(instruction instanceof MethodInsnNode call)) {
        captured.put(instruction, List.copyOf(values));
        follow(instruction, target, values);
        return function(target + " " + values.size(), instruction);
      }
      List<BasicValue> arguments = new ArrayList<>(values);
      if (ELEMENT.equals(values.isEmpty() ? null : values.get(0))
          && call.getOpcode() != Opcodes.INVOKESTATIC
          && supertypes.contains(call.owner)) {
        arguments.set(0, THIS);
      }
      if (values.contains(THIS) && REFLECTION.matcher(call.owner).matches()) {
        findNamedMethod();
      }
      AbstractInsnNode receiver =
          call.getOpcode() == Opcodes.INVOKEINTERFACE ? origins.get(values.get(0)) : null;
      if (receiver instanceof InvokeDynamicInsnNode lambda && lambda.name.equals(call.name)) {
        // The method of a lambda takes the captured values first.
        target = (Handle) lambda.bsmArgs[1];
        arguments.remove(0);
        arguments.addAll(
            0,
            Collections.nCopies(
                Type.getArgumentTypes(lambda.desc).length, BasicValue.REFERENCE_VALUE));
      } else if (receiver instanceof FieldInsnNode object) {
        target = new Handle(target.getTag(), object.owner, call.name, call.desc, false);
      } else if (receiver instanceof TypeInsnNode created) {
        target = new Handle(target.getTag(), created.desc, call.name, call.desc, false);
      }
      boolean returnsBean = follow(instruction, target, arguments);
      if (!returnsBean && CONTAINER.matcher(call.owner).matches()) {
        // An executor runs the bean, but does not hand it back.
        isInContainer |=
            values.contains(THIS)
                && call.desc.substring(0, call.desc.indexOf(')')).contains("Ljava/lang/Object;");
        if (isInContainer) {
          values.forEach(this::passElements);
          if (call.desc.endsWith(")Ljava/lang/Object;")) {
            return ELEMENT;
          }
        }
      }
      return returnsBean ? THIS : super.naryOperation(instruction, values);
    }

    /** Assumes that a collection calls a lambda with the bean, if its types allow that. */
    private void passElements(BasicValue function) {
      if (origins.get(function) instanceof InvokeDynamicInsnNode lambda
          && lambda.bsmArgs.length > 2
          && lambda.bsmArgs[2] instanceof Type declared) {
        List<BasicValue> arguments = new ArrayList<>(captured.getOrDefault(lambda, List.of()));
        for (Type parameter : declared.getArgumentTypes()) {
          boolean fits =
              supertypes.contains(parameter.getInternalName())
                  || parameter.equals(Type.getType(Object.class));
          arguments.add(fits ? THIS : BasicValue.REFERENCE_VALUE);
        }
        follow(lambda, (Handle) lambda.bsmArgs[1], arguments);
      }
    }

    /** Assumes that reflection calls an advised method if its name is a constant of the class. */
    private void findNamedMethod() {
      for (MethodNode method : caller.type().methods) {
        for (AbstractInsnNode instruction : method.instructions) {
          if (instruction instanceof LdcInsnNode constant) {
            bySignature.values().stream()
                .filter(advised -> advised.method().getName().equals(constant.cst))
                .findAny()
                .ifPresent(advised -> bypassed = advised);
          }
        }
      }
    }

    /** Returns whether the result of the target can be the bean. */
    private boolean follow(
        AbstractInsnNode instruction, Handle target, List<? extends BasicValue> arguments) {
      List<Integer> beanAt = new ArrayList<>();
      Map<Integer, BasicValue> functions = new HashMap<>();
      for (int i = 0; i < arguments.size(); i++) {
        if (THIS.equals(arguments.get(i))) {
          beanAt.add(i);
        } else if (origins.containsKey(arguments.get(i))) {
          functions.put(i, arguments.get(i));
        }
      }
      if (beanAt.isEmpty()) {
        return !returningBean.isEmpty()
            && resolve(target, beanAt, Map.of()).filter(returningBean::contains).isPresent();
      }
      AdvisedMethod callee = bySignature.get(target.getName() + target.getDesc());
      if (callee != null
          && beanAt.contains(0)
          && target.getTag() != Opcodes.H_INVOKESTATIC
          && supertypes.contains(target.getOwner())) {
        MethodNode method = caller.method();
        boolean onBean = !isStatic(method) && caller.beanAt().contains(0);
        if (!isCovered(
            instruction, callee, onBean ? bySignature.get(method.name + method.desc) : null)) {
          bypassed = callee;
        }
        return false;
      }
      if (target.getName().equals("<init>") && constructedWithBean.add(target.getOwner())) {
        addClass(target.getOwner());
      }
      Optional<Call> call = resolve(target, beanAt, functions);
      call.ifPresent(calls::add);
      return call.filter(returningBean::contains).isPresent()
          || (target.getOwner().equals("java/util/Objects")
              && target.getName().startsWith("requireNonNull"));
    }

    @Override
    public void returnOperation(
        AbstractInsnNode instruction, BasicValue value, BasicValue expected) {
      if (THIS.equals(value)) {
        returningBean.add(caller);
      }
    }

    @Override
    public BasicValue merge(BasicValue one, BasicValue other) {
      return THIS.equals(one) || THIS.equals(other) ? THIS : super.merge(one, other);
    }
  }
}
