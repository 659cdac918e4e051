package io.quorate.server.cli.shell;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.cli.command.PathArguments;
import io.quorate.server.cli.io.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Completes commands, options and the paths of znodes.
 *
 * @param root the commands of the shell
 * @param directory returns the current directory of the shell
 */
record ShellCompleter(CommandSpec root, QuorateClient client, Supplier<String> directory)
    implements Completer {
  private static final int PATHS_MAX = 50;

  /** The terminal does not react to keys while it waits for the servers. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    CommandSpec command = root;
    boolean isValue = false;
    int position = 0;
    for (String before : line.words().subList(0, line.wordIndex())) {
      CommandLine below = command.subcommands().get(before);
      OptionSpec option = command.optionsMap().get(before);
      if (below != null) {
        command = below.getCommandSpec();
      } else if (!isValue && !before.startsWith("-") && command.subcommands().isEmpty()) {
        position++;
      }
      isValue = option != null && option.arity().min() > 0;
    }
    if (isValue) {
      return;
    }
    String word = line.word().substring(0, line.wordCursor());
    List<PositionalParamSpec> parameters = command.positionalParameters();
    if (word.startsWith("-")) {
      command.optionsMap().keySet().forEach(name -> candidates.add(new Candidate(name)));
    } else if (!command.subcommands().isEmpty()) {
      command.subcommands().values().stream()
          .map(CommandLine::getCommandName)
          .distinct()
          .forEach(name -> candidates.add(new Candidate(name)));
      if (line.wordIndex() == 0) {
        candidates.add(new Candidate("help"));
      }
    } else if (position < parameters.size()
        && PathArguments.isPath(parameters.get(position))
        && !line.words().get(0).equals("help")) {
      candidates.addAll(paths(word));
    }
  }

  private List<Candidate> paths(String word) {
    try {
      return paths(client.withRequestTimeout(TIMEOUT), word);
    } catch (QuorateException | IllegalArgumentException | InterruptedException e) {
      return List.of(); // the command will report what is wrong
    }
  }

  /** Reads one page, which starts at the typed name. So the number of children does not matter. */
  private List<Candidate> paths(QuorateClient client, String word) throws InterruptedException {
    String typedParent = word.substring(0, word.lastIndexOf('/') + 1);
    String prefix = word.substring(typedParent.length());
    if (prefix.equals("..")) {
      return List.of(candidate(typedParent, prefix, true));
    }
    String parent = new PathArguments(directory.get()).resolve(typedParent + ".");
    List<String> names = new ArrayList<>();
    if (!prefix.isEmpty() && ZnodePath.isValid(ZnodePath.child(parent, prefix))) {
      names.add(prefix); // a page starts after the name
    }
    List<String> matches =
        client.childrenPage(parent, prefix, PATHS_MAX + 1).names().stream()
            .filter(name -> name.startsWith(prefix))
            .toList();
    matches.stream().limit(PATHS_MAX).forEach(names::add);

    Map<String, CompletableFuture<Optional<ZnodeStat>>> stats = new LinkedHashMap<>();
    names.forEach(name -> stats.put(name, client.existsAsync(ZnodePath.child(parent, name))));
    List<Candidate> candidates = new ArrayList<>();
    for (String name : names) {
      client
          .join(Objects.requireNonNull(stats.get(name)))
          .ifPresent(stat -> candidates.add(candidate(typedParent, name, stat.numChildren() > 0)));
    }
    if (matches.size() > PATHS_MAX) {
      // Otherwise the reader would insert a prefix that only the names of this page have in common.
      candidates.add(new Candidate(word, "(more)", null, null, null, null, false, 1));
    }
    return candidates;
  }

  /** The reader removes the slash again if the user does not continue the path. */
  private static Candidate candidate(String typedParent, String name, boolean hasChildren) {
    String slash = hasChildren ? "/" : "";
    boolean looksLikeOption = typedParent.isEmpty() && name.startsWith("-");
    String path = (looksLikeOption ? "./" : typedParent) + name + slash;
    String shown = TextTable.printable(name) + slash;
    return new Candidate(path, shown, null, null, hasChildren ? slash : null, null, !hasChildren);
  }
}
