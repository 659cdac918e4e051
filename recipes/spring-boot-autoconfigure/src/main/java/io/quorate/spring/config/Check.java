package io.quorate.spring.config;

import static io.quorate.spring.config.TrialEnvironment.nameOf;

import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.spring.internal.PlaceholderUser;
import io.quorate.spring.internal.SecretMask;
import io.quorate.spring.internal.ValueResolver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.BeansException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Binds and validates one change, and records what that shows about its keys. It changes nothing in
 * the application.
 */
final class Check {

  /** The changed keys whose values a binding or a conversion has accepted. */
  final Set<String> validated = new TreeSet<>();

  /** The changed keys that reach the application through {@link Live} or as a log level. */
  final Set<String> used = new TreeSet<>();

  /** The new objects for {@link Live}, by bean name. It is empty for a question. */
  final Map<String, Object> objects = new HashMap<>();

  private final TrialEnvironment trial;
  private final ConfigurableListableBeanFactory beans;
  private final AskedKeys asked;

  /** The changed keys that a bean has got at its start. They are not used, even beside a Live. */
  private final Set<String> copied = new TreeSet<>();

  /** The keys that the affected properties beans bind. */
  final KnownKeys known = new KnownKeys();

  /** The checked objects by their prefix. */
  private final Map<ConfigurationPropertyName, Object> bound = new HashMap<>();

  /** The defaults of {@code @Value} that take the place of removed keys. */
  private final Map<String, String> defaults = new HashMap<>();

  /**
   * @param isQuestion whether the values are only proposed, so that no init method may see them
   * @throws RuntimeException if the values are invalid
   */
  Check(
      TrialEnvironment trial,
      ConfigurableListableBeanFactory beans,
      AskedKeys asked,
      LiveObjects live,
      boolean isQuestion) {
    this.trial = trial;
    this.beans = beans;
    this.asked = asked;
    var unused = LogLevels.of(trial);
    used.addAll(trial.withSources(trial.keysBelow(LogLevels.PREFIX)));
    validated.addAll(used);
    List<PropertiesBean> affected =
        Stream.of(beans.getBeanDefinitionNames())
            .flatMap(name -> Stream.ofNullable(PropertiesBean.of(beans, name)))
            .filter(bean -> !trial.keysBelow(bean.prefix()).isEmpty())
            .toList();
    for (PropertiesBean bean : affected) {
      Set<String> keys = bind(bean);
      validated.addAll(keys);
      (live.follows(bean) ? used : copied).addAll(keys);
      boolean isInjected = beans.getDependentBeans(bean.name()).length > 0;
      copied.addAll(
          isInjected ? keys : keys.stream().filter(asked.atStartWithoutBinding()).toList());
    }
    if (beans instanceof DefaultListableBeanFactory factory
        && factory.getAutowireCandidateResolver() instanceof ValueResolver resolver) {
      resolver.injections().stream()
          .filter(it -> trial.changes(it.template()))
          .forEach(this::convert);
    }
    beans.getBeanProvider(PlaceholderUser.class).stream()
        .flatMap(user -> user.texts().stream())
        .filter(text -> trial.changes(text.template()))
        .forEach(this::validate);
    requirePlaceholders();
    // This comes last, because init methods must not see values that we refuse.
    if (!isQuestion) {
      affected.stream().filter(live::follows).forEach(this::create);
    }
    used.removeAll(copied);
  }

  private void create(PropertiesBean bean) {
    ScratchBean scratch = bean.in(trial.after);
    objects.put(bean.name(), scratch.create());
    used.addAll(keysOf(bean, scratch));
  }

  /** Returns the changed keys that a new object has accepted. */
  private Set<String> bind(PropertiesBean bean) {
    if (bean.isPlain()) {
      ScratchBean scratch = bean.in(trial.after);
      try {
        bound.put(bean.prefix(), scratch.check());
        return keysOf(bean, scratch);
      } catch (RuntimeException e) {
        if (scratch.skipped.isEmpty() && !bean.hasFactory() && acceptsPresentValues(bean)) {
          throw e;
        }
        // The object lacks something, so only a fault that names a new value is certain.
        requireNoFaultOf(name -> hasNewValue(name, scratch.skipped), e);
      }
    }
    checkTypes(bean);
    return Set.of();
  }

  private boolean hasNewValue(
      ConfigurationPropertyName name, Set<ConfigurationPropertyName> skipped) {
    return trial.keysBelow(name).stream().anyMatch(key -> !trial.newValue(key).isEmpty())
        && skipped.stream().noneMatch(it -> name.equals(it) || name.isAncestorOf(it));
  }

  private static void requireNoFaultOf(
      Predicate<ConfigurationPropertyName> keys, RuntimeException failure) {
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    if (root instanceof BindValidationException invalid) {
      List<ObjectError> errors = new ArrayList<>(invalid.getValidationErrors().getAllErrors());
      errors.removeIf(
          it -> !(it instanceof FieldError field && keys.test(nameOf(Reasons.keyOf(field)))));
      if (!errors.isEmpty()) {
        throw Reasons.of(errors);
      }
      return;
    }
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof BindException binding
          && binding.getProperty() != null
          && keys.test(binding.getProperty().getName())) {
        throw failure;
      }
    }
  }

  /** A new object can lack the values of a post-processor. */
  private boolean acceptsPresentValues(PropertiesBean bean) {
    try {
      bean.in(trial.before).check();
      return true;
    } catch (RuntimeException e) {
      return false;
    }
  }

  /** Returns the changed keys that an object has taken, or whose removal it has noticed. */
  private Set<String> keysOf(PropertiesBean bean, ScratchBean scratch) {
    scratch.asked.forEach(known::add);
    scratch.skipped.forEach(known::addSubtree);
    Set<String> keys = trial.keysBelow(bean.prefix());
    keys.removeIf(
        key ->
            trial.newValue(key).isEmpty()
                ? !scratch.asked.contains(nameOf(key))
                    && scratch.aggregates.stream().noneMatch(it -> it.isAncestorOf(nameOf(key)))
                : !scratch.bound.contains(nameOf(key)));
    return trial.withSources(keys);
  }

  /** Converts the changed numbers and booleans of a bean, without an object or a setter. */
  private void checkTypes(PropertiesBean bean) {
    Set<ConfigurationPropertyName> properties = new HashSet<>();
    BindHandler withoutObjects =
        new BindHandler() {
          @Override
          public <T> @Nullable Bindable<T> onStart(
              ConfigurationPropertyName name, Bindable<T> target, BindContext binding) {
            if (binding.getDepth() > 0) {
              properties.add(name);
            }
            // The application can have converters for the other types.
            boolean isChecked =
                ClassUtils.isPrimitiveOrWrapper(target.getType().toClass())
                    && !trial.keysBelow(name).isEmpty();
            return isChecked || binding.getDepth() == 0
                ? Bindable.<T>of(target.getType())
                    .withAnnotations(target.getAnnotations())
                    .withBindMethod(BindMethod.JAVA_BEAN)
                : null;
          }

          @Override
          public @Nullable Object onSuccess(
              ConfigurationPropertyName name,
              Bindable<?> target,
              BindContext binding,
              Object result) {
            return null;
          }
        };
    if (!bean.annotation().ignoreInvalidFields()) {
      Binder.get(trial.after).bind(bean.prefix(), Bindable.of(bean.type()), withoutObjects);
    }
    boolean isComplete = !properties.isEmpty() && !bean.hasUnknownClass();
    (isComplete ? properties : Set.of(bean.prefix())).forEach(known::addSubtree);
  }

  /** Converts the new text of a {@code @Value}. It evaluates no expression. */
  private void convert(ValueResolver.Injection value) {
    String text = resolve(value.template());
    Set<String> keys = trial.keysIn(value.template());
    copied.addAll(keys);
    keys.stream()
        .filter(key -> value.template().contains(key + ":" + text + "}"))
        .forEach(key -> defaults.put(key, text));
    if (text.contains("#{") || !Conversions.isPlain(value.type().getResolvableType())) {
      return;
    }
    try {
      beans.getTypeConverter().convertIfNecessary(text, value.type().getType(), value.type());
    } catch (TypeMismatchException e) {
      String place = keys.isEmpty() ? value.template() : String.join(", ", keys);
      throw Reasons.mismatch(place, e.getValue(), e.getRequiredType(), e);
    }
    validated.addAll(keys);
  }

  private void validate(PlaceholderUser.Text text) {
    String value = resolve(text.template());
    Set<String> keys = trial.keysIn(text.template());
    try {
      text.check().accept(value);
    } catch (IllegalArgumentException e) {
      String key = keys.stream().sorted().findFirst().orElse("");
      String problem = (key.isEmpty() ? text.template() + " " : "") + "is not " + text.expected();
      throw new Reasons.Invalid(key, problem, key + " " + problem + ". " + e.getMessage());
    }
    validated.addAll(keys);
    (text.isLive() ? used : copied).addAll(keys);
  }

  /** Refuses a change after which a placeholder would have no value. */
  private void requirePlaceholders() {
    asked.required().stream()
        .map(key -> "${" + key + "}")
        .filter(trial::changes)
        .forEach(this::resolve);
    Set<String> removed = trial.effectiveKeys();
    removed.removeIf(key -> !trial.newValue(key).isEmpty());
    for (String key : removed) {
      String placeholder = "${" + key + "}";
      if (trial.keys().stream()
          .anyMatch(it -> trial.newValue(it).toString().contains(placeholder))) {
        resolve(placeholder);
      }
    }
  }

  private String resolve(String template) {
    try {
      return trial.after.resolveRequiredPlaceholders(template);
    } catch (IllegalArgumentException e) {
      String problem = "the application needs a value for " + template;
      throw new Reasons.Invalid("", problem, Texts.sentence(problem) + " " + e.getMessage());
    }
  }

  /** Returns what the application gets without a removed key. */
  Verdict.Fallback fallbackOf(Key key) {
    ConfigurationPropertyName name = nameOf(key.field());
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(trial.after)) {
      ConfigurationProperty other = source.getConfigurationProperty(name);
      if (other != null && source.getUnderlyingSource() instanceof PropertySource<?> owner) {
        String value = SecretMask.of(trial.after).apply(other.getValue().toString());
        return Verdict.Fallback.of(
            key, value, owner.getName().replaceFirst("^Config resource '(.*?)'.*", "$1"));
      }
    }
    for (Map.Entry<ConfigurationPropertyName, Object> bean : bound.entrySet()) {
      if (bean.getKey().isAncestorOf(name)) {
        String property = name.subName(bean.getKey().getNumberOfElements()).toString();
        try {
          String path =
              Pattern.compile("-(.)")
                  .matcher(property)
                  .replaceAll(it -> it.group(1).toUpperCase(Locale.ROOT));
          return Verdict.Fallback.of(
              key, new BeanWrapperImpl(bean.getValue()).getPropertyValue(path), "its code");
        } catch (BeansException e) {
          break; // It is an element of a list or a map, or has no getter.
        }
      }
    }
    String text = defaults.get(key.field());
    return text == null
        ? new Verdict.Fallback(key, "its default, if it has one")
        : Verdict.Fallback.of(key, text, "its code");
  }
}
