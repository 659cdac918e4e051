package io.quorate.recipes.config.internal.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Patch;
import com.github.difflib.patch.PatchFailedException;
import io.quorate.recipes.config.DocumentSyntaxException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Combines two changes of one value by lines, as {@code git revert} does. Unlike Git, it accepts
 * changes of neighbouring lines if their meaning is clear. Pure.
 */
public final class LineMerge {
  /** A comparison takes the number of lines times the number of differences. */
  private static final long STEPS_MAX = 200_000_000;

  private LineMerge() {}

  /**
   * Returns the value with both changes; empty if they conflict, or would break the document.
   *
   * @param key decides the format
   * @param base the value that both sides have changed
   */
  public static Optional<byte[]> of(String key, byte[] base, byte[] ours, byte[] theirs) {
    List<String> lines = linesOf(base);
    if (!isComparable(lines, linesOf(ours)) || !isComparable(lines, linesOf(theirs))) {
      return Optional.empty();
    }
    List<AbstractDelta<String>> own = deltas(lines, linesOf(ours));
    List<AbstractDelta<String>> others = new ArrayList<>(deltas(lines, linesOf(theirs)));
    others.removeIf(other -> own.stream().anyMatch(it -> isSame(it, other)));
    boolean isDoubtful = false;
    for (AbstractDelta<String> one : own) {
      for (AbstractDelta<String> other : others) {
        if (overlap(one, other)) {
          return Optional.empty();
        }
        isDoubtful |=
            (end(one) == start(other) || end(other) == start(one))
                && !(keepsLines(one) && keepsLines(other));
      }
    }
    byte[] merged = apply(lines, Stream.concat(own.stream(), others.stream()).toList());
    boolean isClear = !isDoubtful || hasBothChanges(key, base, ours, theirs, merged);
    return isClear && isValid(key, merged) ? Optional.of(merged) : Optional.empty();
  }

  /** Each byte is one character, so that the encoding and the line ends stay. */
  private static List<String> linesOf(byte[] data) {
    return List.of(new String(data, ISO_8859_1).split("\n", -1));
  }

  private static boolean isComparable(List<String> base, List<String> changed) {
    Set<String> known = new HashSet<>(base);
    long differences =
        Math.abs(base.size() - changed.size())
            + changed.stream().filter(it -> !known.contains(it)).count();
    return differences * (base.size() + changed.size()) <= STEPS_MAX
        && Stream.concat(base.stream(), changed.stream()).noneMatch(it -> it.contains("\0"));
  }

  private static List<AbstractDelta<String>> deltas(List<String> base, List<String> changed) {
    return DiffUtils.diff(base, changed).getDeltas();
  }

  private static boolean isSame(AbstractDelta<String> one, AbstractDelta<String> other) {
    return start(one) == start(other)
        && end(one) == end(other)
        && one.getTarget().getLines().equals(other.getTarget().getLines());
  }

  private static int start(AbstractDelta<String> delta) {
    return delta.getSource().getPosition();
  }

  private static int end(AbstractDelta<String> delta) {
    return start(delta) + delta.getSource().size();
  }

  /** Two insertions at one place overlap too, because their order is unknown. */
  private static boolean overlap(AbstractDelta<String> one, AbstractDelta<String> other) {
    return (start(one) < end(other) && start(other) < end(one))
        || (start(one) == start(other) && end(one) == end(other));
  }

  private static boolean keepsLines(AbstractDelta<String> delta) {
    return delta.getSource().size() == delta.getTarget().size();
  }

  private static byte[] apply(List<String> base, List<AbstractDelta<String>> deltas) {
    Patch<String> patch = new Patch<>();
    deltas.stream()
        .sorted(Comparator.comparingInt(LineMerge::start).thenComparingInt(LineMerge::end))
        .forEach(patch::addDelta);
    try {
      return String.join("\n", patch.applyTo(base)).getBytes(ISO_8859_1);
    } catch (PatchFailedException e) {
      throw new IllegalStateException("The changes do not overlap.", e);
    }
  }

  /** A line beside a removed or added one can end up in another section of its document. */
  private static boolean hasBothChanges(
      String key, byte[] base, byte[] ours, byte[] theirs, byte[] merged) {
    Map<String, String> before = Documents.valuesOf(key, base);
    Map<String, String> own = Documents.valuesOf(key, ours);
    Map<String, String> other = Documents.valuesOf(key, theirs);
    Map<String, String> result = Documents.valuesOf(key, merged);
    return Stream.of(before, own, other, result)
        .flatMap(fields -> fields.keySet().stream())
        .allMatch(
            field ->
                Stream.of(own, other)
                    .map(side -> side.get(field))
                    .filter(value -> !Objects.equals(value, before.get(field)))
                    .map(value -> Objects.equals(value, result.get(field)))
                    .reduce(Boolean::logicalAnd)
                    .orElse(Objects.equals(before.get(field), result.get(field))));
  }

  private static boolean isValid(String key, byte[] data) {
    try {
      Documents.check(key, null, data);
      return true;
    } catch (DocumentSyntaxException e) {
      return false;
    }
  }
}
