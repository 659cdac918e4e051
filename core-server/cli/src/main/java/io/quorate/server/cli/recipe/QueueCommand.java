package io.quorate.server.cli.recipe;

import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.recipes.queue.internal.QueueRepairs;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.config.Quantity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate queue}. */
@Command(
    name = "queue",
    header = "Inspect queues, and handle their dead letters",
    footer = {"quorate queue list", "quorate queue dead /billing/queues/hooks"},
    description = "Shows and controls work queues, adds items and handles dead letters.")
@Traits(group = Traits.Group.LOCKS)
public record QueueCommand(QuorateCommand quorate) {
  private static final String QUEUE = "Path of the queue.";
  private static final String ID = "Id of a dead letter, as quorate queue dead prints it.";

  /** So many payloads of the largest size fit into the heap of a command. */
  private static final int LETTERS_PER_READ = 16;

  private static final RecipeSearch.Kind<String> KIND =
      new RecipeSearch.Kind<>(
          RecipeSearch.Among.PARENTS,
          (tree, path) -> Optional.of(path).filter(it -> QueueReader.isAt(tree, it)),
          paths -> paths);

  /** A queue and one of its dead letters, or all of them. */
  static final class Selection {
    @Parameters(index = "0", paramLabel = "PATH", description = QUEUE)
    private String path = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = ID)
    private @Nullable String id;

    @Option(names = "--all", description = "All dead letters. Prints their number.")
    private boolean all;

    /** Returns null for all. */
    @Nullable String id() {
      if (all == (id != null)) {
        throw new IllegalArgumentException("name one dead letter by its ID, or use --all");
      }
      return id;
    }
  }

  /** The options of a new item. */
  static final class ItemOptions {
    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "Items of one key run one at a time, in order.")
    private @Nullable String key;

    @Option(
        names = "--id",
        paramLabel = "ID",
        description = "Add nothing if the queue has, or has just finished, an item with this id.")
    private @Nullable String id;

    @Option(
        names = "--priority",
        paramLabel = "N",
        description = "0 to 9, where higher ones go first; default 4.")
    private @Nullable Integer priority;

    @Option(names = "--delay", paramLabel = "DURATION", description = "Hide the item for so long.")
    private @Nullable Duration delay;

    @Option(
        names = "--capacity",
        paramLabel = "N",
        description = "The limit in items, if the application has changed it.")
    private @Nullable Long capacity;

    @Option(
        names = "--capacity-bytes",
        paramLabel = "SIZE",
        description = "The limit in bytes, if the application has changed it.")
    private @Nullable String capacityBytes;

    WorkQueue<byte[]> applyTo(WorkQueue<byte[]> queue) {
      if (capacity != null) {
        queue.capacity(capacity);
      }
      if (capacityBytes != null) {
        queue.capacityBytes(Quantity.SIZE.parse(capacityBytes));
      }
      WorkQueue<byte[]> view = key == null ? queue : queue.withKey(key);
      view = id == null ? view : view.withId(id);
      view = priority == null ? view : view.withPriority(priority);
      return delay == null ? view : view.withDelay(delay);
    }
  }

  @Command(
      name = "list",
      header = "List the queues with their depth, age and rate",
      footer = {"quorate queue list", "quorate queue list --watch /billing"},
      description = {
        "Prints the numbers of each queue at or below a path.",
        "BEHIND-KEY counts the items that wait for an earlier item of their key. AGE is the time"
            + " for which the oldest item has been due. RATE counts the deliveries of one second."
      })
  void list(@Mixin RecipeList list) throws InterruptedException {
    list.show(
        quorate,
        KIND,
        search -> {
          List<QueueViews.Numbers> queues = measure(search.found());
          return search.listing(queues, QueueViews.table(queues));
        });
  }

  @Command(
      name = "show",
      header = "Show a queue with its consumers",
      footer = "quorate queue show /billing/queues/hooks",
      description =
          "Prints the numbers of a queue, its first 100 consumers, and the ready item that has"
              + " waited longest.")
  void show(
      @Parameters(paramLabel = "PATH", description = QUEUE) String path, @Mixin Display display)
      throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          require(path);
          QueueViews.Numbers numbers = measure(List.of(path)).get(0);
          long now = serverTime();
          return read(path, queue -> QueueViews.Details.of(numbers, queue, now));
        });
  }

  @Command(
      name = "dead",
      header = "Show the dead letters of a queue",
      footer = {
        "quorate queue dead /billing/queues/hooks",
        "quorate queue dead /billing/queues/hooks order-4711 --raw > payload.json"
      },
      description =
          "Prints the dead letters with their key and the beginning of their payload and cause."
              + " With an id, it prints one of them in full.")
  void dead(
      @Parameters(index = "0", paramLabel = "PATH", description = QUEUE) String path,
      @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = ID)
          @Nullable String id,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "100",
              description = "Print at most so many; default 100.")
          int limit,
      @Option(names = "--raw", description = "Print only the bytes of the payload. Needs an id.")
          boolean raw,
      @Mixin Display display)
      throws InterruptedException {
    if (limit < 1) {
      throw new IllegalArgumentException("--limit must be at least 1, found " + limit);
    }
    if (raw && id == null) {
      throw new IllegalArgumentException("--raw needs the ID of a dead letter");
    }
    require(path);
    if (id == null) {
      display.show(quorate.context(), () -> deadLetters(path, limit));
    } else if (raw) {
      quorate.context().out().writeBytes(deadLetter(path, id).payload());
    } else {
      display.show(quorate.context(), () -> QueueViews.Letter.whole(deadLetter(path, id)));
    }
  }

  private QueueViews.Letters deadLetters(String path, int limit) throws InterruptedException {
    List<String> names = read(path, queue -> queue.deadNames("", limit));
    List<QueueViews.Letter> letters = new ArrayList<>();
    for (int from = 0; from < names.size(); from += LETTERS_PER_READ) {
      List<String> some = names.subList(from, Math.min(names.size(), from + LETTERS_PER_READ));
      letters.addAll(
          read(
              path,
              queue ->
                  some.stream()
                      .flatMap(name -> queue.dead(name).stream())
                      .map(QueueViews.Letter::brief)
                      .toList()));
    }
    return new QueueViews.Letters(letters, read(path, QueueReader::deadCount));
  }

  private QueueReader.Entry deadLetter(String path, String id) throws InterruptedException {
    return read(path, queue -> queue.deadLetter(id))
        .orElseThrow(
            () ->
                new CommandFailure(
                    TextTable.printable(path + " has no dead letter with the id '" + id + "'")));
  }

  @Command(
      name = "add",
      header = "Add an item",
      footer = "quorate queue add /billing/queues/hooks '{\"order\": 4711}' --key customer-7",
      description =
          "Adds an item and prints its id. The data must have the form that the consumers expect,"
              + " which is usually JSON.")
  void add(
      @Mixin DataInput input,
      @Mixin ItemOptions options,
      @Option(names = "--create", description = "Create the queue if it does not exist.")
          boolean create)
      throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    if (!create) {
      require(input.path());
    }
    WorkQueue<byte[]> queue = options.applyTo(quorate.recipes().queue(input.path(), Codec.BYTES));
    quorate.print(TextTable.printable(queue.put(data)));
  }

  @Command(
      name = "retry",
      header = "Deliver dead letters again",
      footer = {
        "quorate queue retry /billing/queues/hooks order-4711",
        "quorate queue retry /billing/queues/hooks --all"
      },
      description =
          "Makes a dead letter ready, and resets its attempts. It stays the first item of its key.")
  void retry(@Mixin Selection selection) throws InterruptedException {
    String id = selection.id();
    if (id == null) {
      quorate.print("retried " + repair(selection.path, QueueRepairs::requeueAll));
    } else {
      repair(selection.path, queue -> queue.requeue(id).thenApply(done -> true));
    }
  }

  @Command(
      name = "delete",
      header = "Delete dead letters",
      footer = {
        "quorate queue delete /billing/queues/hooks order-4711",
        "quorate queue delete /billing/queues/hooks --all"
      },
      description =
          "Deletes a dead letter for good. The next item of its key becomes ready. To delete the"
              + " queue itself, use quorate delete -r.")
  void delete(@Mixin Selection selection) throws InterruptedException {
    String id = selection.id();
    if (id == null) {
      quorate.print("deleted " + repair(selection.path, QueueRepairs::deleteDeadLetters));
    } else {
      repair(selection.path, queue -> queue.deleteDeadLetter(id).thenApply(done -> true));
    }
  }

  @Command(
      name = "purge",
      header = "Discard the waiting items",
      footer = "quorate queue purge /billing/queues/hooks --all",
      description =
          "Deletes the items that wait, also the delayed ones, and prints their number. Running"
              + " items and dead letters stay. Items that arrive meanwhile can be deleted too.")
  void purge(
      @Parameters(paramLabel = "PATH", description = QUEUE) String path,
      @Option(names = "--all", description = "Confirm it. Otherwise, nothing is deleted.")
          boolean all)
      throws InterruptedException {
    if (!all) {
      require(path);
      throw new CommandFailure(
          "nothing was deleted. To delete the waiting items of %s (%d) for good, add --all"
              .formatted(path, read(path, QueueReader::waitingCount)));
    }
    quorate.print("deleted " + repair(path, QueueRepairs::purge));
  }

  @Command(
      name = "pause",
      header = "Pause a queue",
      footer = "quorate queue pause /billing/queues/hooks",
      description =
          "Lets no consumer take an item until quorate queue resume. Running items finish, and puts"
              + " go on.")
  void pause(@Parameters(paramLabel = "PATH", description = QUEUE) String path)
      throws InterruptedException {
    if (!repair(path, QueueRepairs::pause)) {
      quorate.remark(path + " was paused already");
    }
  }

  @Command(
      name = "resume",
      header = "Resume a paused queue",
      footer = "quorate queue resume /billing/queues/hooks",
      description = "Ends a pause.")
  void resume(@Parameters(paramLabel = "PATH", description = QUEUE) String path)
      throws InterruptedException {
    if (!repair(path, QueueRepairs::resume)) {
      quorate.remark(path + " was not paused");
    }
  }

  /** Reads the numbers of queues. The rate needs a second sample, unless none can deliver. */
  private List<QueueViews.Numbers> measure(List<String> paths) throws InterruptedException {
    long startNanos = System.nanoTime();
    List<QueueViews.Numbers> first = sample(paths);
    if (first.stream().allMatch(it -> it.status().consumers() == 0 || it.status().isPaused())) {
      return first;
    }
    Thread.sleep(Display.INTERVAL.toMillis());
    Duration between = Duration.ofNanos(System.nanoTime() - startNanos);
    List<QueueViews.Numbers> second = sample(paths);
    return IntStream.range(0, paths.size())
        .mapToObj(i -> second.get(i).withRateSince(first.get(i), between))
        .toList();
  }

  private List<QueueViews.Numbers> sample(List<String> paths) throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    long now = paths.isEmpty() ? 0 : serverTime();
    List<QueueViews.Numbers> queues = new ArrayList<>();
    RequestWindow window = new RequestWindow();
    for (String path : paths) {
      CompletableFuture<QueueViews.Numbers> numbers =
          RemoteTree.read(client, tree -> QueueViews.Numbers.at(tree, path, now));
      window.add(() -> queues.add(client.join(numbers)));
    }
    window.drain();
    return queues;
  }

  private long serverTime() throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    return client.join(client.spi().timeAsync());
  }

  private <T> T read(String path, Function<QueueReader, T> question) throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    return client.join(
        RemoteTree.read(client, tree -> question.apply(new QueueReader(tree, path))));
  }

  private <T> T repair(String path, Function<QueueRepairs, CompletableFuture<T>> change)
      throws InterruptedException {
    require(path);
    QuorateClient client = quorate.client.connect();
    return client.join(change.apply(new QueueRepairs(client, path)));
  }

  /** A mistyped path must not look like an empty queue. */
  private void require(String path) throws InterruptedException {
    quorate.client.connect().sync();
    if (path.equals(ZnodePath.ROOT) || !read(path, QueueReader::exists)) {
      throw new CommandFailure(
          "there is no queue at " + path + KIND.search(quorate, path).hint("Queues", it -> it));
    }
  }
}
