package io.quorate.server.dns;

import io.quorate.data.OpResult;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The instances of one exposed service. It ignores access control lists, because the operator has
 * made the service public. Not thread-safe.
 */
final class ExposedService {
  private static final int SHOWN_CHARS_MAX = 100;

  private final String name;
  private final String path;
  private Map<String, Known> known = Map.of();
  private boolean hasMore;

  /**
   * One znode.
   *
   * @param instance its last valid data, as in {@code Discovery}; null if it never had any
   * @param problem why DNS cannot show all of it; null if it can
   */
  private record Known(
      long czxid, long mzxid, @Nullable Instance instance, @Nullable String problem) {}

  /**
   * @param name the full DNS name
   * @param path the znode above the instances
   */
  ExposedService(String name, String path) {
    this.name = name;
    this.path = path;
  }

  String name() {
    return name;
  }

  /** Reads the znodes that have changed, and returns whether there were any. */
  boolean update(StateView state) {
    FoundZnode parent = state.tree().at(path);
    OpResult.ChildNames page = parent == null ? null : parent.children("", TreeLimits.PAGE_MAX);
    Map<String, Known> next = new LinkedHashMap<>();
    for (String id : page == null ? List.<String>of() : page.names()) {
      FoundZnode znode = state.tree().at(ZnodePath.child(path, id));
      if (znode != null && !RecipePaths.isInternal(id)) {
        next.put(id, read(id, znode, known.get(id)));
      }
    }
    hasMore = page != null && page.more();
    boolean changed = !next.equals(known);
    known = next;
    return changed;
  }

  private static Known read(String id, FoundZnode znode, @Nullable Known before) {
    long czxid = znode.stat().czxid();
    long mzxid = znode.stat().mzxid();
    if (before != null && before.mzxid() == mzxid) {
      return before;
    }
    try {
      byte[] data = Objects.requireNonNullElse(znode.data().data(), new byte[0]);
      Instance instance = Instance.parse(id, data);
      return new Known(czxid, mzxid, withoutExtras(instance), ServiceRecords.problemWith(instance));
    } catch (CodecException e) {
      Instance valid = before != null && before.czxid() == czxid ? before.instance() : null;
      return new Known(czxid, mzxid, valid, "does not contain a valid instance");
    }
  }

  /** The memory budget does not count this copy, so it keeps no text of unlimited length. */
  private static Instance withoutExtras(Instance full) {
    return new Instance(
        full.id(),
        ServiceRecords.isUsable(full.host()) ? full.host() : "",
        full.port(),
        "tcp",
        "",
        full.weight(),
        full.health(),
        full.draining(),
        Map.of(),
        "");
  }

  Instances instances(long zxid) {
    return new Instances(
        known.values().stream().map(Known::instance).filter(Objects::nonNull).toList(), zxid);
  }

  /** Returns a sentence for each instance that DNS cannot show completely. */
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    if (hasMore) {
      problems.add(
          "%s has too many children. DNS shows the first %d.".formatted(path, known.size()));
    }
    known.forEach(
        (id, each) -> {
          if (each.problem() != null) {
            String shown = id.substring(0, Math.min(id.length(), SHOWN_CHARS_MAX));
            problems.add(ZnodePath.child(path, shown) + " " + each.problem() + ".");
          }
        });
    return problems;
  }
}
