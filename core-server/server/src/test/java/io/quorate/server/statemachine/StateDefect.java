package io.quorate.server.statemachine;

import io.quorate.server.session.SessionTable;
import io.quorate.server.tree.ZnodeTree;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Corrupts the state of one server, as bad memory or a bug would. It uses reflection, because the
 * product has no hook for this. Call it on the node thread.
 */
public final class StateDefect {
  private StateDefect() {}

  /** Gives the session that was just opened another name, which no client ever sees. */
  public static void renameSession(Object server, long id, Command.OpenSession open) {
    SessionTable sessions = find(find(server, StateMachine.class), SessionTable.class);
    sessions.remove(id);
    sessions.open(id, open.timeoutMillis(), open.secretHash(), open.clientName() + "~");
  }

  /** Replaces the data of a znode. */
  public static void setData(Object server, String path, byte[] data) {
    StateMachine state = find(server, StateMachine.class);
    ZnodeTree tree = find(state, ZnodeTree.class);
    tree.setData(tree.at(path), data, 0, state.appliedZxid(), state.logTimeMillis());
  }

  /** Searches the fields of {@code root} and returns the nearest object of this class. */
  private static <T> T find(Object root, Class<T> type) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    ArrayDeque<Object> next = new ArrayDeque<>();
    next.add(root);
    while (!next.isEmpty()) {
      Object object = next.remove();
      if (type.isInstance(object)) {
        return type.cast(object);
      }
      for (Class<?> at = object.getClass(); at != null; at = at.getSuperclass()) {
        for (Field field : at.getDeclaredFields()) {
          Object value = at.getName().startsWith("io.quorate.") ? get(field, object) : null;
          if (value != null && seen.add(value)) {
            next.add(value);
          }
        }
      }
    }
    throw new AssertionError("no " + type.getSimpleName() + " below " + root);
  }

  private static Object get(Field field, Object owner) {
    if (Modifier.isStatic(field.getModifiers()) || field.getType().isPrimitive()) {
      return null;
    }
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }
}
