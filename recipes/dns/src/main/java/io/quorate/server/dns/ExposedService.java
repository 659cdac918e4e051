package io.quorate.server.dns;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances of one exposed service. It ignores access control lists, because the operator has
 * made the service public. Not thread-safe.
 */
final class ExposedService {
  private static final int SHOWN_CHARS_MAX = 100;

  private final String name;
  private final String path;
  private final Roster roster;

  /**
   * @param name the full DNS name
   * @param path the znode above the instances
   */
  ExposedService(String name, String path) {
    this.name = name;
    this.path = path;
    this.roster = Roster.brief(path);
  }

  String name() {
    return name;
  }

  String path() {
    return path;
  }

  /** Reads the znodes that have changed, and returns whether there were any. */
  boolean update(StateView state) {
    return roster.refresh(new OpenTree(state));
  }

  Instances instances() {
    return roster.instances();
  }

  /** Returns a sentence for each instance that DNS cannot show completely. */
  List<String> problems() {
    Instances all = roster.instances();
    List<String> problems = new ArrayList<>();
    if (!roster.isComplete()) {
      problems.add(
          "%s has too many children. DNS shows the first %d."
              .formatted(path, all.entries().size()));
    }
    all.invalid().forEach(id -> problems.add(sentence(id, "does not contain a valid instance")));
    for (Instance instance : all.list()) {
      String problem = ServiceRecords.problemWith(instance);
      if (problem != null) {
        problems.add(sentence(instance.id(), problem));
      }
    }
    return problems;
  }

  private String sentence(String id, String problem) {
    return ZnodePath.child(path, id.substring(0, Math.min(id.length(), SHOWN_CHARS_MAX)))
        + " "
        + problem
        + ".";
  }

  private record OpenTree(StateView state) implements ZnodeReader {
    @Override
    public @Nullable Znode get(String path) {
      FoundZnode znode = state.tree().at(path);
      return znode == null ? null : new Znode(znode.data().data(), znode.stat(), state.zxid());
    }

    @Override
    public @Nullable ZnodeStat stat(String path) {
      return state.tree().stat(path);
    }

    @Override
    public List<String> children(String path) {
      return page(path, "", TreeLimits.PAGE_MAX);
    }

    @Override
    public List<String> page(String path, String afterName, int max) {
      FoundZnode znode = state.tree().at(path);
      return znode == null ? List.of() : znode.children(afterName, max).names();
    }
  }
}
