package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.queue.ReadyItem;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.queue.internal.QueueZnodes;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate queue}. */
@Command(
    name = "queue",
    header = "Inspect queues, add items, handle dead letters",
    footer = {"quorate queue list", "quorate queue show /queues/mail"},
    description = "Shows work queues, adds items and handles dead letters.")
@Traits(group = Traits.Group.RECIPES)
public record QueueCommand(QuorateCommand quorate) {
  private static final RecipeSearch.Kind<Queue> KIND =
      new RecipeSearch.Kind<>(RecipeSearch.Among.PARENTS, Queue::at, QueueCommand::table);
  private static final int PREVIEW_CHARS = 60;
  private static final int DEAD_LETTERS_MAX = 1_000;
  private static final String ID = "Id of a dead letter, as printed by queue show.";

  /** The data of an item as text or in Base64. The other form is empty. */
  record Payload(String data, String base64) {
    static Payload of(byte[] bytes) {
      String text = new String(bytes, UTF_8);
      return Arrays.equals(text.getBytes(UTF_8), bytes)
          ? new Payload(text, "")
          : new Payload("", Base64.getEncoder().encodeToString(bytes));
    }

    String preview() {
      String text = base64.isEmpty() ? data : "base64:" + base64;
      return text.length() > PREVIEW_CHARS ? text.substring(0, PREVIEW_CHARS) + "..." : text;
    }
  }

  record Item(
      String id, int priority, int attempts, long sinceMillis, String reason, Payload payload) {
    static Item of(QueueZnodes.Entry entry) {
      ReadyItem item = entry.item();
      return new Item(
          item.id(),
          item.priority(),
          item.attempts(),
          item.sinceMillis(),
          entry.reason(),
          Payload.of(item.payload()));
    }

    List<String> row(String state) {
      return List.of(
          state,
          id,
          String.valueOf(attempts),
          Display.time(sinceMillis),
          reason,
          payload.preview());
    }
  }

  /**
   * @param oldest the ready item that has waited longest, if there is one
   */
  record Details(Queue queue, List<Item> oldest, List<Item> deadLetters) implements Display.View {
    @Override
    public List<String> lines() {
      List<String> lines = new ArrayList<>(table(List.of(queue)));
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("STATE", "ID", "ATTEMPTS", "SINCE", "REASON", "DATA"));
      oldest.forEach(item -> rows.add(item.row("oldest")));
      deadLetters.forEach(item -> rows.add(item.row("dead")));
      lines.add("");
      lines.addAll(TextTable.lines(rows));
      return lines;
    }

    static Optional<Details> at(ZnodeReader tree, String path) {
      QueueZnodes znodes = new QueueZnodes(tree, path);
      tree.prefetch(ZnodePath.child(path, QueueZnodes.DEAD), DEAD_LETTERS_MAX);
      return Queue.at(tree, path)
          .map(
              queue ->
                  new Details(
                      queue,
                      znodes.oldest().map(Item::of).stream().toList(),
                      znodes.deadLetters(DEAD_LETTERS_MAX).map(Item::of).toList()));
    }
  }

  record Queue(String path, long ready, long inFlight, long delayed, long dead) {
    static Optional<Queue> at(ZnodeReader tree, String path) {
      return Optional.of(new QueueZnodes(tree, path))
          .filter(QueueZnodes::exists)
          .map(QueueZnodes::sizes)
          .map(
              sizes ->
                  new Queue(path, sizes.ready(), sizes.inFlight(), sizes.delayed(), sizes.dead()));
    }

    List<String> row() {
      return Stream.<Object>of(path, ready, inFlight, delayed, dead).map(String::valueOf).toList();
    }
  }

  private static List<String> table(List<Queue> queues) {
    return TextTable.lines(
        List.of("PATH", "READY", "IN-FLIGHT", "DELAYED", "DEAD"), queues, Queue::row);
  }

  @KeepsData
  @Command(
      name = "list",
      header = "List the queues",
      footer = {"quorate queue list", "quorate queue list /queues"},
      description = "Prints the numbers of items in each queue at or below a path.")
  void list(@Mixin RecipeList list) throws InterruptedException {
    list.show(quorate, KIND);
  }

  @KeepsData
  @Command(
      name = "show",
      header = "Show a queue with its dead letters",
      footer = "quorate queue show /queues/mail",
      description =
          "Prints the numbers of items, the ready item that has waited longest, and up to 1,000"
              + " dead letters. Only --json contains their whole data.")
  void show(@Parameters(paramLabel = "PATH") String path, @Mixin Display display)
      throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    display.show(
        quorate.context(),
        () -> {
          Optional<Details> found =
              client.join(RemoteTree.read(client, tree -> Details.at(tree, path)));
          if (found.isEmpty()) {
            throw notAQueue(KIND.search(quorate, path));
          }
          return found.get();
        });
  }

  @KeepsData
  @Command(
      name = "add",
      aliases = "put",
      header = "Add an item",
      footer = "quorate queue add /queues/mail hello",
      description = "Adds an item and prints its id. Creates a missing queue.")
  void add(@Mixin DataInput input) throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    if (!isQueue(input.path())) {
      RecipeSearch<Queue> search = KIND.search(quorate, input.path());
      if (!search.found().isEmpty() && !search.found().get(0).path().equals(input.path())) {
        throw notAQueue(search);
      }
    }
    quorate.print(quorate.recipes().queue(input.path(), Codec.BYTES).put(data));
  }

  @KeepsData
  @Command(
      name = "requeue",
      header = "Put a dead letter back",
      footer = "quorate queue requeue /queues/mail af69ee12942ebcbd0000000000000001",
      description = "Puts a dead letter back into the queue, and resets its attempts.")
  void requeue(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id)
      throws InterruptedException {
    existing(path).requeue(id);
  }

  @Command(
      name = "delete",
      header = "Delete a dead letter",
      footer = "quorate queue delete /queues/mail af69ee12942ebcbd0000000000000001",
      description = "Deletes a dead letter permanently.")
  void delete(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id)
      throws InterruptedException {
    existing(path).deleteDeadLetter(id);
  }

  /** A mistyped path must not look like an empty queue. */
  private WorkQueue<byte[]> existing(String path) throws InterruptedException {
    if (!isQueue(path)) {
      throw notAQueue(KIND.search(quorate, path));
    }
    return quorate.recipes().queue(path, Codec.BYTES);
  }

  private boolean isQueue(String path) throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    return client.join(RemoteTree.read(client, tree -> new QueueZnodes(tree, path).exists()));
  }

  private static CommandFailure notAQueue(RecipeSearch<Queue> search) {
    return new CommandFailure(
        search.exists()
            ? search.root() + " is not a queue" + search.hint("Queues", Queue::path)
            : "queue " + search.root() + " does not exist");
  }
}
