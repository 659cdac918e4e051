package io.quorate.spring;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.lock.internal.LockKeys;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.BeanResolver;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.ExpressionState;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.BeanReference;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * The path of a {@link Locked} method, which can depend on the arguments. A segment with an
 * expression is one key, including its literal text.
 *
 * <p>SpEL evaluates an unknown variable to null, so a misspelt name would give all calls one lock.
 * This class checks the names at the start, and the values at each call.
 */
final class LockPath {
  /** Stands for an expression in {@link #segments}. The literal text cannot contain it. */
  private static final String VALUE = "#";

  private final String template;
  private final List<String> segments;
  private final List<Expression> parts;
  private final Map<String, Integer> parameters = new LinkedHashMap<>();
  private final Method method;
  private final Class<?> beanType;
  private final BeanResolver resolver;

  /**
   * @param template without property placeholders
   * @param annotated the declaration with the annotation, whose parameters can have other names
   * @throws IllegalArgumentException if the template is invalid
   */
  LockPath(String template, AdvisedMethod method, Method annotated, BeanFactory beans) {
    this.template = template;
    this.method = method.method();
    this.beanType = method.beanType();
    this.resolver = new BeanFactoryResolver(beans);
    for (Method each : List.of(annotated, this.method)) {
      String[] names = new DefaultParameterNameDiscoverer().getParameterNames(each);
      for (int i = 0; names != null && i < names.length; i++) {
        parameters.putIfAbsent(names[i], i);
      }
    }
    for (int i = 0; i < this.method.getParameterCount(); i++) {
      parameters.putIfAbsent("p" + i, i);
      parameters.putIfAbsent("a" + i, i);
    }
    this.parts = parse(template);
    boolean inKey = false;
    StringBuilder example = new StringBuilder();
    for (Expression part : parts) {
      if (part instanceof SpelExpression expression) {
        checkNames(expression.getAST(), beans);
        checkStart(expression.getAST());
        if (example.isEmpty()) {
          throw new IllegalArgumentException(
              "The path '%s' begins with an expression, but an expression is a key and cannot add segments. Write /locks/#{#name} or ${property}/#{#name}."
                  .formatted(template));
        }
        if (inKey) {
          throw new IllegalArgumentException(
              "The path '%s' has two expressions in one segment, so different values could get the same lock. Separate them with a slash."
                  .formatted(template));
        }
        inKey = true;
        example.append("x");
      } else {
        inKey &= !part.getExpressionString().contains("/");
        example.append(part.getExpressionString());
      }
    }
    checkText(example.toString());
    String outline =
        parts.stream()
            .map(part -> part instanceof SpelExpression ? VALUE : part.getExpressionString())
            .collect(Collectors.joining());
    this.segments = List.of(outline.split("/", -1));
  }

  private static List<Expression> parse(String template) {
    try {
      Expression all =
          new SpelExpressionParser().parseExpression(template, new TemplateParserContext());
      return all instanceof CompositeStringExpression several
          ? List.of(several.getExpressions())
          : List.of(all);
    } catch (ExpressionException e) {
      throw new IllegalArgumentException("The path is no valid expression: " + e.getMessage(), e);
    }
  }

  private void checkText(String example) {
    if (example.matches(".*[#{}].*")) {
      throw new IllegalArgumentException(
          "The path '%s' has #, { or } outside an expression. Write a parameter as #{#name}."
              .formatted(template));
    }
    if (example.equals(ZnodePath.ROOT) || !ZnodePath.isValid(example)) {
      throw new IllegalArgumentException(
          "Expected a path such as /locks/report, found '%s'.".formatted(template));
    }
  }

  private void checkNames(SpelNode node, BeanFactory beans) {
    String text = node.toStringAST();
    if (node instanceof VariableReference
        && !Set.of("#root", "#this").contains(text)
        && !parameters.containsKey(text.substring(1))) {
      throw new IllegalArgumentException(
          ("The path '%s' uses %s, but the parameters are %s. Correct the name, or compile with"
                  + " -parameters if the names are missing.")
              .formatted(template, text, parameters.keySet()));
    }
    if (node instanceof BeanReference && !beans.containsBean(text.replaceAll("[@']", ""))) {
      throw new IllegalArgumentException(
          "The path '%s' uses %s, but there is no such bean.".formatted(template, text));
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      checkNames(node.getChild(i), beans);
    }
  }

  /** Checks the common forms {@code #order}, {@code #order.id} and {@code region}. */
  private void checkStart(SpelNode node) {
    SpelNode first = node instanceof CompoundExpression ? node.getChild(0) : node;
    Integer index =
        first instanceof VariableReference
            ? parameters.get(first.toStringAST().substring(1))
            : null;
    if (index == null) {
      boolean root = node instanceof CompoundExpression && first.toStringAST().equals("#root");
      checkMember(beanType, root ? node.getChild(1) : first);
      return;
    }
    Class<?> type = method.getParameterTypes()[index];
    boolean open = type == Object.class || Modifier.isAbstract(type.getModifiers());
    if (open && !type.isArray()) {
      return;
    }
    if (node instanceof CompoundExpression) {
      checkMember(type, node.getChild(1));
    } else {
      requireText(type);
    }
  }

  private void checkMember(Class<?> type, SpelNode node) {
    boolean exists = true;
    try {
      if (node instanceof PropertyOrFieldReference property && !type.isArray()) {
        String name = property.getName();
        exists =
            hasMethod(type, name)
                || hasMethod(type, "get" + StringUtils.capitalize(name))
                || hasMethod(type, "is" + StringUtils.capitalize(name))
                || type.getField(name) != null;
      } else if (node instanceof MethodReference call) {
        exists = hasMethod(type, call.getName());
      }
    } catch (NoSuchFieldException e) {
      exists = false;
    }
    if (!exists) {
      throw new IllegalArgumentException(
          ("The path '%s' uses %s, but %s has no such public member. Write a parameter as"
                  + " #{#name}, and a property of the application as ${name}.")
              .formatted(template, node.toStringAST(), type.getSimpleName()));
    }
  }

  private static boolean hasMethod(Class<?> type, String name) {
    return Stream.of(type.getMethods()).anyMatch(each -> each.getName().equals(name));
  }

  /** The default text of an object differs in each process, so equal values would not exclude. */
  private void requireText(Class<?> type) {
    Method toString = ReflectionUtils.findMethod(type, "toString");
    if (toString == null || toString.getDeclaringClass() == Object.class) {
      throw new IllegalArgumentException(
          "The path '%s' contains a %s, which has no toString. Use its id instead."
              .formatted(template, type.getSimpleName()));
    }
  }

  /**
   * Returns the path for the arguments of a call.
   *
   * @throws IllegalArgumentException if a part is null or empty, or has no text of its own
   */
  String of(MethodInvocation call) {
    StandardEvaluationContext context = new StandardEvaluationContext(call.getThis());
    context.setBeanResolver(resolver);
    parameters.forEach((name, index) -> context.setVariable(name, call.getArguments()[index]));
    List<String> keys = new ArrayList<>();
    for (Expression part : parts) {
      if (part instanceof SpelExpression expression) {
        checkOperands(expression.getAST(), context);
        keys.add(text(part.getValue(context), part.getExpressionString()));
      }
    }
    Iterator<String> values = keys.iterator();
    StringJoiner path = new StringJoiner("/");
    for (String segment : segments) {
      path.add(
          segment.contains(VALUE) ? LockKeys.name(segment.replace(VALUE, values.next())) : segment);
    }
    return path.toString();
  }

  /** A concatenation would hide a null, or an object without a text. */
  private void checkOperands(SpelNode node, EvaluationContext context) {
    for (int i = 0; node instanceof OpPlus && i < node.getChildCount(); i++) {
      SpelNode operand = node.getChild(i);
      if (!(operand instanceof Literal)) {
        text(operand.getValue(new ExpressionState(context)), operand.toStringAST());
        checkOperands(operand, context);
      }
    }
  }

  private String text(@Nullable Object value, String expression) {
    try {
      return LockKeys.text(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "Expected an id for %s in the lock path '%s' of %s, found '%s'."
              .formatted(expression, template, method.getName(), value),
          e);
    }
  }
}
