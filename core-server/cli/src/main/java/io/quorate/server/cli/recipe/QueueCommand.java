package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.queue.DeadLetter;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.ReadyItem;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.queue.internal.QueueZnodes;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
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
    header = "Inspect queues, put items, handle dead letters",
    footer = {"quorate queue ls", "quorate queue dead /queues/mail"},
    description = "Shows work queues, puts items and handles dead letters.")
@Traits(group = Traits.Group.RECIPES)
public record QueueCommand(QuorateCommand quorate) {
  private static final int PREVIEW_CHARS = 60;
  private static final String ID = "Id of a dead letter, as printed by queue dead.";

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

  record Item(String id, int priority, int attempts, long sinceMillis, Payload payload) {
    static Item of(ReadyItem item) {
      return new Item(
          item.id(),
          item.priority(),
          item.attempts(),
          item.sinceMillis(),
          Payload.of(item.payload()));
    }
  }

  /** The list has the oldest ready item, or is empty. */
  record Stat(long ready, long inFlight, long delayed, long dead, List<Item> oldest)
      implements Display.View {
    @Override
    public List<String> lines() {
      List<String> row = new ArrayList<>();
      Stream.of(ready, inFlight, delayed, dead).forEach(count -> row.add(count.toString()));
      row.add(oldest.isEmpty() ? "-" : Display.time(oldest.get(0).sinceMillis()));
      row.add(oldest.isEmpty() ? "-" : oldest.get(0).payload().preview());
      return TextTable.lines(
          List.of(List.of("READY", "IN-FLIGHT", "DELAYED", "DEAD", "OLDEST", "DATA"), row));
    }
  }

  record Letter(String id, int priority, int attempts, String reason, Payload payload) {
    static Letter of(DeadLetter<?> dead) {
      return new Letter(
          dead.id(), dead.priority(), dead.attempts(), dead.reason(), Payload.of(dead.payload()));
    }

    List<String> row() {
      return List.of(id, String.valueOf(attempts), reason, payload.preview());
    }
  }

  record Letters(List<Letter> deadLetters) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(List.of("ID", "ATTEMPTS", "REASON", "DATA"), deadLetters, Letter::row);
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

  record Queues(List<Queue> queues, List<String> unreadable) implements Display.View {
    @Override
    public List<String> lines() {
      return RecipeSearch.withWarnings(
          TextTable.lines(
              List.of("PATH", "READY", "IN-FLIGHT", "DELAYED", "DEAD"), queues, Queue::row),
          unreadable);
    }
  }

  @KeepsData
  @Command(
      name = "ls",
      header = "List the queues",
      footer = {"quorate queue ls", "quorate queue ls /queues"},
      description = "Prints the numbers of items in each queue at or below a path.")
  void ls(
      @Parameters(paramLabel = "PATH", defaultValue = "/", description = QuorateCommand.ROOT)
          String path,
      @Mixin Display display)
      throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          RecipeSearch<Queue> search = search(path).required(display);
          return new Queues(search.found(), search.unreadable());
        });
  }

  private RecipeSearch<Queue> search(String root) throws InterruptedException {
    return RecipeSearch.of(quorate.client.connect(), root, RecipeSearch.Among.PARENTS, Queue::at);
  }

  @KeepsData
  @Command(
      name = "stat",
      header = "Count the items of a queue",
      footer = "quorate queue stat /queues/mail",
      description = "Prints the numbers of items, and the ready item that has waited longest.")
  void stat(@Parameters(paramLabel = "PATH") String path, @Mixin Display display)
      throws InterruptedException {
    WorkQueue<byte[]> queue = existing(path);
    display.show(
        quorate.context(),
        () -> {
          QueueSizes sizes = queue.sizes();
          List<Item> oldest = queue.oldest().map(Item::of).stream().toList();
          return new Stat(sizes.ready(), sizes.inFlight(), sizes.delayed(), sizes.dead(), oldest);
        });
  }

  @KeepsData
  @Command(
      name = "put",
      header = "Put an item",
      footer = "quorate queue put /queues/mail hello",
      description = "Puts an item and prints its id. Creates a missing queue.")
  void put(@Mixin DataInput input) throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    if (!isQueue(input.path())) {
      RecipeSearch<Queue> search = search(input.path());
      if (!search.found().isEmpty() && !search.found().get(0).path().equals(input.path())) {
        throw notAQueue(search);
      }
    }
    quorate.print(quorate.recipes().queue(input.path(), Codec.BYTES).put(data));
  }

  @KeepsData
  @Command(
      name = "dead",
      header = "List the dead letters",
      footer = "quorate queue dead /queues/mail",
      description = "Prints up to 1,000 dead letters. Only --json contains their whole data.")
  void dead(@Parameters(paramLabel = "PATH") String path, @Mixin Display display)
      throws InterruptedException {
    WorkQueue<byte[]> queue = existing(path);
    display.show(
        quorate.context(),
        () -> new Letters(queue.deadLetters().stream().map(Letter::of).toList()));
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
      name = "discard",
      header = "Delete a dead letter",
      footer = "quorate queue discard /queues/mail af69ee12942ebcbd0000000000000001",
      description = "Deletes a dead letter permanently.")
  void discard(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id)
      throws InterruptedException {
    existing(path).deleteDeadLetter(id);
  }

  /** A mistyped path must not look like an empty queue. */
  private WorkQueue<byte[]> existing(String path) throws InterruptedException {
    if (!isQueue(path)) {
      throw notAQueue(search(path));
    }
    return quorate.recipes().queue(path, Codec.BYTES);
  }

  private boolean isQueue(String path) throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    return client.join(RemoteTree.read(client, tree -> new QueueZnodes(tree, path).exists()));
  }

  private static CommandFailure notAQueue(RecipeSearch<Queue> search) {
    return new CommandFailure(
        ExitCodes.FAILED,
        search.exists()
            ? search.root() + " is not a queue" + search.hint("Queues", Queue::path)
            : "queue " + search.root() + " does not exist");
  }
}
