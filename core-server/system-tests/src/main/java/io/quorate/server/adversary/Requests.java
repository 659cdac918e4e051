package io.quorate.server.adversary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.Framing;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds every operation of both protocols by reflection, with usual values and with each field at
 * its limits. A new operation is included automatically. A field of a new type causes an exception
 * until this class knows the limits of that type.
 */
final class Requests {
  /** A little less than the largest frame of both protocols. */
  static final int FRAME_BYTES = 1_000_000;

  /** These only wrap other operations. {@link Attacker} builds them. */
  private static final Set<Class<?>> WRAPPERS =
      Set.of(
          ClientMessage.Write.class,
          ClientMessage.Read.class,
          WriteOp.Multi.class,
          WriteOp.Read.class,
          ZooKeeperRequest.Multi.class,
          ZooKeeperRequest.MultiRead.class);

  /** An operation and its description for reports. */
  record Named(String name, Object op) {}

  private Requests() {}

  /** Returns each operation of a protocol for one znode, with values that usually succeed. */
  static List<Named> usual(Attacker.Protocol protocol, String path) {
    List<Named> all = new ArrayList<>();
    if (protocol == Attacker.Protocol.NATIVE) {
      Stream.of(ReadOp.class, WriteOp.class, ClientMessage.class)
          .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
          .filter(type -> !WRAPPERS.contains(type))
          .forEach(type -> all.add(new Named(type.getSimpleName(), usual(type, null, path))));
      all.add(
          new Named(
              "Create that inherits",
              new WriteOp.Create(path + "/c", null, CreateMode.PERSISTENT_SEQUENTIAL)));
    } else {
      for (OpCode code : OpCode.values()) {
        if (!WRAPPERS.contains(typeOf(code))) {
          all.add(new Named(code.name(), usual(typeOf(code), code, path)));
        }
      }
    }
    return all;
  }

  private static Class<?> typeOf(OpCode code) {
    return switch (code) {
      case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> ZooKeeperRequest.Create.class;
      case EXISTS,
          GET_DATA,
          GET_ACL,
          GET_CHILDREN,
          GET_CHILDREN2,
          GET_EPHEMERALS,
          GET_ALL_CHILDREN_NUMBER,
          SYNC ->
          ZooKeeperRequest.Read.class;
      case DELETE -> ZooKeeperRequest.Delete.class;
      case SET_DATA -> ZooKeeperRequest.SetData.class;
      case SET_ACL -> ZooKeeperRequest.SetAcl.class;
      case CHECK -> ZooKeeperRequest.Check.class;
      case MULTI -> ZooKeeperRequest.Multi.class;
      case MULTI_READ -> ZooKeeperRequest.MultiRead.class;
      case RECONFIG -> ZooKeeperRequest.Reconfig.class;
      case CHECK_WATCHES, REMOVE_WATCHES -> ZooKeeperRequest.Watches.class;
      case AUTH -> ZooKeeperRequest.Auth.class;
      case SET_WATCHES, SET_WATCHES2 -> ZooKeeperRequest.SetWatches.class;
      case SASL -> ZooKeeperRequest.Sasl.class;
      case ADD_WATCH -> ZooKeeperRequest.AddWatch.class;
      case PING, WHO_AM_I, CLOSE_SESSION, CREATE_SESSION, DELETE_CONTAINER ->
          ZooKeeperRequest.Plain.class;
    };
  }

  private static Object usual(Class<?> type, @Nullable OpCode code, String path) {
    String own =
        switch (type.getSimpleName()) {
          case "Create" -> path + "/c";
          case "CreateStamped" -> path + "/@{time}-{serial}";
          default -> path;
        };
    Object[] values =
        Stream.of(type.getRecordComponents()).map(field -> usual(field, code, own)).toArray();
    return build(type, values);
  }

  private static Object usual(RecordComponent field, @Nullable OpCode code, String path) {
    String name = field.getName();
    boolean isOfMove = field.getDeclaringRecord() == WriteOp.Move.class;
    return switch (typeName(field)) {
      case "String" ->
          switch (name) {
            case "path" -> path;
            case "to" -> path.substring(0, Math.max(1, path.lastIndexOf('/')));
            case "scheme" -> Identity.DIGEST;
            default -> "";
          };
      case "byte[]" -> "user0:0123456789".getBytes(UTF_8);
      case "int" ->
          switch (name) {
            case "limit" -> isOfMove ? WriteOp.Move.LIMIT_MAX : Integer.MAX_VALUE;
            case "dropChars" -> 0;
            case "flags" -> code == OpCode.CREATE_TTL ? 6 : 2; // sequential
            case "type", "mode" -> 1;
            default -> WriteOp.ANY_VERSION;
          };
      case "long" ->
          switch (name) {
            case "ttlMillis" -> code == OpCode.CREATE_TTL ? 3_600_000L : 0L;
            case "expireAfterMillis" -> 3_600_000L;
            case "confirmedUpTo", "sinceZxid", "lastZxid" -> 0L;
            default -> 1L;
          };
      case "boolean" -> code != OpCode.CHECK_WATCHES && !name.equals("inheritsAcl");
      case "OpCode" -> Objects.requireNonNull(code);
      case "OptionalInt" -> OptionalInt.empty();
      case "CreateMode" -> CreateMode.PERSISTENT_SEQUENTIAL;
      case "WatchKind" -> WatchKind.PERSISTENT_RECURSIVE;
      case "Marker" -> WriteOp.Move.Marker.NONE;
      case "NumberRange" -> new NumberRange(0, Integer.MAX_VALUE);
      case "List<Range>" -> List.of(new WriteOp.Move.Range("", ""));
      case "List<Acl>" -> Acl.OPEN;
      case "List<String>" -> List.of(path);
      case "List<Registration>" -> registrations(1, path);
      default -> throw unknown(field);
    };
  }

  /** Returns copies of an operation in which one field has an extreme value. */
  static List<Named> withFieldsAtLimits(Named usual, String path) {
    List<Named> all = new ArrayList<>();
    if (usual.op() instanceof WriteOp.Create create && create.inheritsAcl()) {
      return all; // it has the same fields as the other create, but no list
    }
    RecordComponent[] fields = usual.op().getClass().getRecordComponents();
    for (int i = 0; i < fields.length; i++) {
      List<?> limits = limits(fields[i], path);
      for (int limit = 0; limit < limits.size(); limit++) {
        Object[] values = Stream.of(fields).map(field -> valueOf(field, usual.op())).toArray();
        values[i] = limits.get(limit);
        String name = "%s, limit %d of %s".formatted(usual.name(), limit, fields[i].getName());
        all.add(new Named(name, build(usual.op().getClass(), values)));
      }
    }
    return all;
  }

  private static List<?> limits(RecordComponent field, String path) {
    return switch (typeName(field)) {
      case "String" ->
          List.of(
              path + "/" + "\u4e16".repeat(65_000),
              path + "/a".repeat(FRAME_BYTES / 2),
              "server.4=h:" + " ".repeat(FRAME_BYTES) + "x");
      case "byte[]" -> List.of(new byte[FRAME_BYTES]);
      case "int" -> List.of(1, Integer.MAX_VALUE);
      case "long" -> List.of(1L, Long.MAX_VALUE);
      case "boolean" -> List.of(false);
      case "OptionalInt" -> List.of(OptionalInt.of(0), OptionalInt.of(Integer.MAX_VALUE));
      case "OpCode" -> List.of();
      case "CreateMode" -> List.of(CreateMode.values());
      case "WatchKind" -> List.of(WatchKind.values());
      case "Marker" -> List.of(WriteOp.Move.Marker.values());
      case "NumberRange" ->
          List.of(
              new NumberRange(0, 0),
              new NumberRange(Integer.MIN_VALUE, Integer.MAX_VALUE),
              new NumberRange(Integer.MAX_VALUE, Integer.MIN_VALUE));
      case "List<Range>" ->
          List.of(
              Collections.nCopies(WriteOp.Move.RANGES_MAX, new WriteOp.Move.Range("", "")),
              Collections.nCopies(FRAME_BYTES / 4, new WriteOp.Move.Range("", "")),
              List.of(new WriteOp.Move.Range("c".repeat(FRAME_BYTES), "")));
      case "List<Acl>" ->
          List.of(
              largeAcl(0),
              Collections.nCopies(FRAME_BYTES / 20, Acl.CREATOR_ALL.get(0)),
              Collections.nCopies(FRAME_BYTES / 16, new Acl(0, new Identity("", ""))),
              Collections.nCopies(FRAME_BYTES / 4, new Acl(0, new Identity("", ""))),
              List.of(new Acl(Acl.ALL, new Identity(Identity.IP, ":".repeat(FRAME_BYTES)))));
      case "List<String>" ->
          List.of(
              IntStream.range(0, FRAME_BYTES / 10).mapToObj(i -> "/" + i).toList(),
              List.of("/a".repeat(FRAME_BYTES / 2)));
      case "List<Registration>" ->
          List.of(
              registrations(Framing.RESUMED_WATCHES_MAX, path),
              registrations(1, "/a".repeat(FRAME_BYTES / 2)));
      default -> throw unknown(field);
    };
  }

  /** Returns a list of the largest size. Its last entry allows everything, so checks read all. */
  static List<Acl> largeAcl(int variant) {
    List<Acl> acl = new ArrayList<>();
    for (int i = 0; i < 3_500; i++) {
      acl.add(new Acl(Acl.ALL, new Identity(Identity.USER, name(i))));
    }
    acl.add(new Acl(Acl.READ, new Identity(Identity.USER, "v" + variant)));
    acl.addAll(Acl.OPEN);
    return acl;
  }

  private static String name(int number) {
    return "" + (char) ('0' + number / 64) + (char) ('0' + number % 64);
  }

  private static List<ClientMessage.Registration> registrations(int count, String path) {
    int fitting = Math.max(1, Math.min(count, FRAME_BYTES / (path.length() + 16)));
    return IntStream.rangeClosed(1, fitting)
        .mapToObj(id -> new ClientMessage.Registration(id, path, WatchKind.DATA))
        .toList();
  }

  private static String typeName(RecordComponent field) {
    return field.getGenericType() instanceof ParameterizedType list
        ? "List<" + ((Class<?>) list.getActualTypeArguments()[0]).getSimpleName() + ">"
        : field.getType().getSimpleName();
  }

  private static AssertionError unknown(RecordComponent field) {
    return new AssertionError(
        "Add the usual value and the limits of %s in %s to Requests."
            .formatted(field, field.getDeclaringRecord()));
  }

  private static Object valueOf(RecordComponent field, Object op) {
    try {
      return field.getAccessor().invoke(op);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }

  private static Object build(Class<?> type, Object[] values) {
    Class<?>[] types =
        Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      return type.getDeclaredConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot build " + type, e);
    }
  }
}
