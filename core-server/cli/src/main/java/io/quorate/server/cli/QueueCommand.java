package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.DeadLetter;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.ReadyItem;
import io.quorate.recipes.queue.WorkQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate queue}. */
@Command(
    name = "queue",
    description = "Shows work queues, puts items and handles dead letters.",
    synopsisSubcommandLabel = "<stat|put|dead|requeue|discard>")
record QueueCommand(QuorateCommand quorate) {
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

  @Command(
      name = "stat",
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

  @Command(name = "put", description = "Puts an item and prints its id. Creates a missing queue.")
  void put(@Mixin DataInput input) throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    quorate.print(quorate.recipes().queue(input.path, Codec.BYTES).put(data));
  }

  @Command(
      name = "dead",
      description = "Prints up to 1,000 dead letters. Only --json contains their whole data.")
  void dead(@Parameters(paramLabel = "PATH") String path, @Mixin Display display)
      throws InterruptedException {
    WorkQueue<byte[]> queue = existing(path);
    display.show(
        quorate.context(),
        () -> new Letters(queue.deadLetters().stream().map(Letter::of).toList()));
  }

  @Command(
      name = "requeue",
      description = "Puts a dead letter back into the queue, and resets its attempts.")
  void requeue(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id)
      throws InterruptedException {
    existing(path).requeue(id);
  }

  @Command(name = "discard", description = "Deletes a dead letter permanently.")
  void discard(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id)
      throws InterruptedException {
    existing(path).deleteDeadLetter(id);
  }

  /** A mistyped path must not look like an empty queue. */
  private WorkQueue<byte[]> existing(String path) throws InterruptedException {
    if (quorate.client.connect().exists(path).isEmpty()) {
      throw new CommandFailure(ExitCodes.FAILED, "queue " + path + " does not exist");
    }
    return quorate.recipes().queue(path, Codec.BYTES);
  }
}
