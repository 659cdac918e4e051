package io.quorate.server.config;

import io.quorate.data.Identity;
import io.quorate.server.base.Invariant;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One setting: a component of a configuration record with its {@link Setting}. Converts between the
 * text in a file and the value of the component. Immutable.
 */
public final class ConfigKey {
  /** Stands for the number -1 where {@link Setting#min} is this word. */
  private static final String OFF = "off";

  private final Setting setting;
  private final String heading;
  private final Class<?> type;
  private final Syntax syntax;

  /** How values are written. */
  private enum Syntax {
    NUMBER(Quantity.NUMBER),
    SIZE(Quantity.SIZE),
    DURATION(Quantity.DURATION),
    SWITCH("on or off"),
    HOST("a host name or an address of this machine, such as 127.0.0.1 or 0.0.0.0"),
    NEED("off, optional or required"),
    TEXT("a text"),
    LIST("values separated by commas"),
    IDENTITIES(
        "identities of x509, sasl or user, separated by semicolons, such as user:ann;"
            + " x509:CN=ops,O=Shop"),
    LIMIT("off or a positive number, then exceptions after semicolons, such as 100; user:batch 10"),
    PATH("a path"),
    SECRET("a text"),
    SERVERS(
        "servers as id@host:port or id@host:port:observer, separated by commas, such as"
            + " 1@n1:2888, 2@n2:2888, 3@n3:2888"),
    WORDS(
        "words of "
            + FourLetterWord.print(FourLetterWord.all())
            + ", separated by commas, or * for all, or none");

    final String expected;
    final Quantity quantity;

    Syntax(String expected) {
      this.expected = expected;
      quantity = Quantity.NUMBER;
    }

    Syntax(Quantity quantity) {
      this.expected = quantity.expected();
      this.quantity = quantity;
    }

    static Syntax ofType(RecordComponent component) {
      Class<?> type = component.getType();
      if (component.getGenericType() instanceof ParameterizedType list && type == List.class) {
        Object element = list.getActualTypeArguments()[0];
        return element.equals(PeerAddress.class)
            ? SERVERS
            : element.equals(Identity.class) ? IDENTITIES : LIST;
      }
      Map<Class<?>, Syntax> others =
          Map.of(
              int.class, NUMBER,
              long.class, NUMBER,
              String.class, TEXT,
              Duration.class, DURATION,
              boolean.class, SWITCH,
              Need.class, NEED,
              Path.class, PATH,
              Secret.class, SECRET,
              IdentityLimit.class, LIMIT,
              Set.class, WORDS);
      return Invariant.present(others.get(type), "a setting has one of these types");
    }
  }

  ConfigKey(RecordComponent component, String heading) {
    setting = component.getAnnotation(Setting.class);
    type = component.getType();
    syntax =
        switch (setting.form()) {
          case BY_TYPE -> Syntax.ofType(component);
          case SIZE -> Syntax.SIZE;
          case HOST -> Syntax.HOST;
        };
    this.heading = heading;
  }

  /** The name in a configuration file. */
  public String name() {
    return setting.name();
  }

  /** The section of the documentation. */
  String heading() {
    return heading;
  }

  /** Empty for a setting that only tests change. */
  String doc() {
    return setting.doc();
  }

  /** The legal values in a few words, for the documentation. */
  String values() {
    return switch (syntax) {
      case NUMBER, SIZE, DURATION -> range();
      case SWITCH, NEED -> syntax.expected;
      case SECRET -> min() > 1 ? "secret, at least " + min() + " bytes" : "secret";
      default -> syntax.name().toLowerCase(Locale.ROOT);
    };
  }

  private String range() {
    return print(number(Math.max(0, min())))
        + " to "
        + setting.max()
        + (min() < 0 ? ", or " + OFF : "");
  }

  /** Whether messages must not contain the value. */
  boolean isSecret() {
    return syntax == Syntax.SECRET;
  }

  boolean isRequired() {
    return !setting.example().isEmpty();
  }

  /** The text of the default or, of a required setting, the example; empty if there is none. */
  String defaultText() {
    return isRequired() ? setting.example() : setting.value();
  }

  /** Returns the value of the component if no file sets it. */
  @Nullable Object defaultValue() {
    if (!defaultText().isEmpty()) {
      return parse(defaultText());
    }
    return type == List.class ? List.of() : type.isPrimitive() ? number(0) : null;
  }

  /** Describes the legal values, to follow the word "expected". */
  public String expected() {
    return switch (syntax) {
      case NUMBER, SIZE, DURATION -> syntax.expected + " from " + range();
      case SECRET -> syntax.expected + (min() > 1 ? " of at least " + min() + " bytes" : "");
      default -> syntax.expected;
    };
  }

  /** The value of a text; {@link IllegalArgumentException} if the text is not legal. */
  Object parse(String text) {
    return switch (syntax) {
      case NUMBER, SIZE, DURATION -> {
        long number = parseNumber(text);
        require(number == nearest(number));
        yield number(number);
      }
      case SWITCH -> {
        boolean on = text.equals("on") || text.equals("yes");
        require(on || text.equals(OFF) || text.equals("no"));
        yield on;
      }
      case NEED -> Need.valueOf(text.toUpperCase(Locale.ROOT));
      case TEXT -> {
        require(!text.isEmpty());
        yield text;
      }
      case LIST -> {
        List<String> values = Stream.of(text.split(",", -1)).map(String::strip).toList();
        require(!values.contains(""));
        yield values;
      }
      case IDENTITIES -> Stream.of(text.split(";", -1)).map(AuthConfig::parseIdentity).toList();
      case LIMIT -> new IdentityLimit(text);
      case HOST -> HostPort.requireHost(text.replaceFirst("^\\[(.*)]$", "$1"));
      case PATH -> {
        require(!text.isEmpty());
        yield Path.of(text);
      }
      case SECRET -> {
        Secret secret = Secret.of(text);
        require(secret.length() >= min());
        yield secret;
      }
      case SERVERS -> PeerAddress.parseAll(text);
      case WORDS -> FourLetterWord.parseAll(text);
    };
  }

  /** The component's value from a text, which is parsed, or from a value of a similar type. */
  Object convert(Object value) {
    if (value instanceof String text) {
      return parse(text);
    }
    return value instanceof Number number ? number(number.longValue()) : value;
  }

  /** A text that parses to {@code value}; {@code ***} for a secret. */
  String print(Object value) {
    return switch (syntax) {
      case NUMBER, SIZE -> printNumber(((Number) value).longValue());
      case DURATION -> printNumber(((Duration) value).toMillis());
      case SWITCH -> value.equals(true) ? "on" : OFF;
      case HOST, NEED, TEXT, LIMIT, PATH, SECRET -> value.toString();
      case SERVERS, LIST -> join(", ", value);
      case IDENTITIES -> join("; ", value);
      case WORDS -> FourLetterWord.print((Set<?>) value);
    };
  }

  private static String join(String separator, Object list) {
    return ((List<?>) list).stream().map(Object::toString).collect(Collectors.joining(separator));
  }

  // ---- numbers; of a duration its milliseconds -------------------------------------------------

  /** The legal number that is nearest to one. */
  public long nearest(long number) {
    long largest = type == int.class ? Integer.MAX_VALUE : Long.MAX_VALUE;
    long max = setting.max().isEmpty() ? largest : parseNumber(setting.max());
    return Math.min(Math.max(number, min()), max);
  }

  private long min() {
    return setting.min().isEmpty() ? 0 : parseNumber(setting.min());
  }

  private long parseNumber(String text) {
    return text.equals(OFF) && setting.min().equals(OFF) ? -1 : syntax.quantity.parse(text);
  }

  private String printNumber(long number) {
    return number < 0 ? OFF : syntax.quantity.print(number);
  }

  /** Converts a number to the type of the component. */
  private Object number(long number) {
    if (type == Duration.class) {
      return Duration.ofMillis(number);
    }
    return type == int.class ? (Object) Math.toIntExact(number) : (Object) number;
  }

  private static void require(boolean legal) {
    if (!legal) {
      throw new IllegalArgumentException("not legal");
    }
  }
}
