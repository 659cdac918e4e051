package io.quorate.spring.config;

import io.quorate.spring.internal.SecretMask;
import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Tests a change against {@code @Value}, and against placeholders in the annotations of methods.
 */
final class ValueInjections {
  private final ConfigurableListableBeanFactory beans;
  private final TrialEnvironment trial;

  private ValueInjections(ConfigurableListableBeanFactory beans, TrialEnvironment trial) {
    this.beans = beans;
    this.trial = trial;
  }

  /**
   * @throws IllegalArgumentException if Spring could not inject a new value
   */
  static void check(ConfigurableListableBeanFactory beans, TrialEnvironment trial) {
    ValueInjections injections = new ValueInjections(beans, trial);
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
          && !definition.isAbstract()
          && !beans.isFactoryBean(name)) {
        injections.check(name, definition);
      }
    }
  }

  private void check(String bean, RootBeanDefinition definition) {
    Method factory = definition.getResolvedFactoryMethod();
    if (factory != null) {
      checkParameters(bean, factory);
    }
    Class<?> found = beans.getType(bean, false);
    if (found == null || PropertiesBeans.isFramework(found)) {
      return;
    }
    Class<?> type = ClassUtils.getUserClass(found);
    ReflectionUtils.doWithFields(
        type, field -> check(bean, field.getAnnotation(Value.class), new TypeDescriptor(field)));
    if (factory == null) {
      Stream.of(type.getDeclaredConstructors()).forEach(each -> checkParameters(bean, each));
    }
    ReflectionUtils.doWithMethods(
        type,
        method -> checkParameters(bean, method),
        method ->
            method.isAnnotationPresent(Value.class) || method.isAnnotationPresent(Autowired.class));
    ReflectionUtils.doWithMethods(
        type, method -> checkAnnotations(bean, method), ReflectionUtils.USER_DECLARED_METHODS);
  }

  /** Covers, for example, {@code @Scheduled(cron = "${job.cron}")}. */
  private void checkAnnotations(String bean, Method method) {
    EventListener listener = method.getAnnotation(EventListener.class);
    if (Stream.concat(
            Stream.of(method.getParameterTypes()),
            Stream.ofNullable(listener)
                .flatMap(it -> Stream.concat(Stream.of(it.value()), Stream.of(it.classes()))))
        .anyMatch(
            it ->
                it == ConfigurationChanged.class
                    || it.getName().equals(LiveEnvironment.CLOUD_EVENT))) {
      // A listener can put any key into effect, for example by resizing a pool.
      trial.uses.add(new TrialEnvironment.Use(trial.keys(), false, ""));
    }
    for (Annotation annotation : method.getAnnotations()) {
      AnnotationUtils.getAnnotationAttributes(annotation)
          .forEach(
              (attribute, value) -> {
                for (Object each : value instanceof String[] all ? all : new Object[] {value}) {
                  if (each instanceof String text && !(annotation instanceof Value)) {
                    String name = annotation.annotationType().getSimpleName();
                    check(
                        bean,
                        name,
                        text,
                        resolved -> checkSchedule(annotation, attribute, resolved));
                  }
                }
              });
    }
  }

  private static void checkSchedule(Annotation annotation, String attribute, String text) {
    if (annotation instanceof Scheduled && !text.isEmpty()) {
      if (attribute.equals("cron") && !text.equals(Scheduled.CRON_DISABLED)) {
        CronExpression.parse(text);
      } else if (attribute.endsWith("String")
          && DurationFormatterUtils.detectAndParse(text).isNegative()) {
        throw new IllegalArgumentException("expected a positive duration, found " + text);
      }
    }
  }

  private void checkParameters(String bean, Executable owner) {
    for (int i = 0; i < owner.getParameterCount(); i++) {
      MethodParameter parameter = MethodParameter.forExecutable(owner, i);
      Value own = parameter.getParameterAnnotation(Value.class);
      Value value = own != null ? own : owner.getAnnotation(Value.class);
      if (value != null) {
        check(bean, value, new TypeDescriptor(parameter));
      }
    }
  }

  private void check(String bean, @Nullable Value value, TypeDescriptor type) {
    if (value != null) {
      check(
          bean,
          "Value",
          value.value(),
          text -> beans.getTypeConverter().convertIfNecessary(text, type.getType(), type));
    }
  }

  private void check(String bean, String annotation, String template, Consumer<String> parser) {
    if (!trial.changes(template)) {
      return;
    }
    String place = "@%s(\"%s\") in the bean %s".formatted(annotation, template, bean);
    Set<String> keys = trial.keysIn(template);
    boolean validates = annotation.equals("Value") || annotation.equals("Scheduled");
    try {
      String text = trial.environment().resolveRequiredPlaceholders(template);
      if (text.contains("#{") && SecretMask.of(trial.environment()).apply(text).contains("#{")) {
        new SpelExpressionParser().parseExpression(text, new TemplateParserContext());
        validates = false;
      } else {
        parser.accept(text);
      }
    } catch (TypeMismatchException e) {
      throw new IllegalArgumentException(
          Reasons.mismatch(
              keys.isEmpty() ? place : String.join(", ", keys),
              e.getValue(),
              e.getRequiredType(),
              e));
    } catch (IllegalArgumentException | ExpressionException e) {
      throw new IllegalArgumentException("%s would fail: %s".formatted(place, e.getMessage()));
    }
    trial.uses.add(
        new TrialEnvironment.Use(keys, validates, beans.containsSingleton(bean) ? place : ""));
  }
}
