package io.quorate.recipes.queue.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Move;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.queue.internal.ConsumerMachine.Take;
import io.quorate.recipes.queue.internal.ConsumerMachine.Taken;
import io.quorate.recipes.queue.internal.ItemEnd.Ending;
import io.quorate.seeds.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the machine finishes each item, runs suspects alone and closes, in any order of events.
 * Method: a model of the ready folder answers its writes, and refuses some.
 */
class ConsumerMachineTest {
  private static final int ITEMS = 600;
  private static final long MILLI = 1_000_000;

  private static final class World implements ConsumerMachine.Effects {
    final Random random;
    final HandlerPace pace;
    final ConsumerMachine machine;
    final TreeSet<String> ready = new TreeSet<>();
    final List<HeldItem> running = new ArrayList<>();
    final List<String> done = new ArrayList<>();
    final int consumers;
    Runnable answer;
    Long stepAt;
    Long awaitedZxid;
    int demand;
    int put;
    long zxid;
    long changedZxid;
    long now;
    boolean isClosed;
    boolean isOffering;
    boolean hasTurn;
    boolean awaitsTurn;

    World(long seed) {
      random = new Random(seed);
      demand = 1 + random.nextInt(12);
      consumers = 1 + random.nextInt(12);
      pace = new HandlerPace(demand);
      machine = new ConsumerMachine(this, AttemptPolicy.DEFAULT, pace);
    }

    void put(Ticket.Kind kind) {
      String serial = "%019x".formatted(put++);
      Ticket ticket = new Ticket(kind, random.nextInt(10), 0, serial, null, null, false, 0);
      if (isOffering && kind == Ticket.Kind.FRESH) {
        isOffering = false;
        machine.onOffered(new HeldItem(ticket.name(), ticket, ++zxid, 0, new byte[0], now));
        machine.step(demand, now);
      } else {
        ready.add(ticket.name());
        changedZxid = ++zxid;
      }
    }

    /** Lets one thing happen. Returns false if nothing can. */
    boolean advance() {
      List<Runnable> possible = new ArrayList<>();
      if (answer != null) {
        possible.add(answer);
      }
      if (!running.isEmpty()) {
        possible.addAll(Collections.nCopies(20, this::finishOne));
      }
      if (awaitedZxid != null && changedZxid > awaitedZxid) {
        possible.add(
            () -> {
              awaitedZxid = null;
              machine.onWork();
            });
      }
      if (awaitsTurn) {
        possible.add(
            () -> {
              awaitsTurn = false;
              machine.onTurn();
            });
      }
      if (possible.isEmpty() && stepAt != null) {
        now = Math.max(now, stepAt);
        stepAt = null;
      } else if (possible.isEmpty()) {
        return false;
      } else {
        now += MILLI / 10;
        possible.get(random.nextInt(possible.size())).run();
      }
      machine.step(demand, now);
      return true;
    }

    void finishOne() {
      HeldItem item = running.remove(random.nextInt(running.size()));
      pace.onHandled(random.nextInt(100) == 0 ? 500 * MILLI : 1_000);
      demand++;
      machine.onSettlement(new ItemEnd(item, Ending.DONE, ""));
    }

    @Override
    public void write(List<ItemEnd> settlements, Take take) {
      isOffering &= take == null;
      assertThat(answer).as("an earlier write").isNull();
      assertThat(settlements.stream().mapToInt(ItemEnd::size).sum()).isLessThanOrEqualTo(56);
      answer =
          () -> {
            answer = null;
            if (random.nextInt(40) == 0) {
              machine.onRefused(settlements, 0, Duration.ofMillis(200), now);
              return;
            }
            zxid++;
            for (ItemEnd end : settlements) {
              (end.ending == Ending.DONE ? done : ready).add(end.item.name());
            }
            machine.onWritten(take == null ? null : take(take), now);
          };
    }

    Taken take(Take take) {
      List<HeldItem> items = new ArrayList<>();
      List<String> heads = new ArrayList<>();
      for (Move.Range lane : take.lanes()) {
        for (String name : List.copyOf(ready.subSet(lane.prefix(), lane.prefix() + "~"))) {
          if (items.size() == take.count() || !lane.before().isEmpty()) {
            heads.add(name);
            break;
          }
          ready.remove(name);
          items.add(new HeldItem(name, Ticket.of(name), zxid, 0, new byte[0], now));
        }
      }
      return new Taken(items, heads, zxid, now / MILLI, consumers, false);
    }

    @Override
    public void start(List<HeldItem> items) {
      demand -= items.size();
      running.addAll(items);
      assertThat(demand).isNotNegative();
      if (running.stream().anyMatch(item -> item.ticket().kind() == Ticket.Kind.SUSPECT)) {
        assertThat(running).as("what runs with a suspect").hasSize(1);
        assertThat(hasTurn).isTrue();
      }
    }

    @Override
    public void awaitWork(long seen, Duration dueIn, boolean isOnlyConsumer, boolean isQuiet) {
      isOffering |= isQuiet;
      awaitedZxid = seen;
    }

    @Override
    public void leaveLine() {
      isOffering = false;
      awaitedZxid = null;
    }

    @Override
    public boolean claimTurn() {
      hasTurn = hasTurn || random.nextInt(4) > 0;
      awaitsTurn = !hasTurn;
      return hasTurn;
    }

    @Override
    public void releaseTurn() {
      hasTurn = false;
    }

    @Override
    public void foundNothing(long sentNanos) {
      assertThat(ready).allMatch(name -> awaitsTurn && name.startsWith(Ticket.SUSPECTS));
    }

    @Override
    public void stepAt(long nanos) {
      stepAt = stepAt == null ? nanos : Math.min(stepAt, nanos);
    }

    @Override
    public void closed() {
      isClosed = true;
    }
  }

  private static World busy(long seed) {
    World world = new World(seed);
    world.machine.step(world.demand, 0);
    while (world.put < ITEMS) {
      for (int i = world.random.nextInt(60); i >= 0; i--) {
        world.put(world.random.nextInt(50) == 0 ? Ticket.Kind.SUSPECT : Ticket.Kind.FRESH);
      }
      for (int i = world.random.nextInt(world.random.nextBoolean() ? 60 : 600); i >= 0; i--) {
        world.advance();
      }
    }
    return world;
  }

  private static void untilQuiet(World world) {
    for (int events = 0; world.advance(); events++) {
      assertThat(events).as("events without a put").isLessThan(20 * ITEMS);
    }
  }

  @SeededTest(20)
  void eachItem_isDoneOnce_andThenTheConsumerWaits(long seed) {
    World world = busy(seed);

    untilQuiet(world);

    assertThat(new HashSet<>(world.done)).hasSize(world.put).hasSameSizeAs(world.done);
    assertThat(world.machine.state()).isEqualTo(ConsumerMachine.State.WAITING);
    assertThat(world.awaitedZxid).isNotNull();
    assertThat(world.hasTurn).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 100, 1_000, 10_000})
  void rests_keepEightConsumersBusy_howeverManyThereAre(int consumers) {
    long latency = 40 * MILLI;
    double rest =
        LongStream.range(0, 170)
            .map(zxid -> ConsumerMachine.restNanos(latency, consumers, zxid))
            .average()
            .orElseThrow();

    assertThat(consumers * 2.0 * latency / (2.0 * latency + rest)).isBetween(7.9, 8.1);
    assertThat(ConsumerMachine.restNanos(10_000 * MILLI, consumers, 16))
        .as("after an election")
        .isLessThan(20 * MILLI * consumers);
  }

  @SeededTest(20)
  void close_finishesTheRunningItems_andGivesTheOthersBack(long seed) {
    World world = busy(seed);
    List<String> running = world.running.stream().map(HeldItem::name).toList();

    world.machine.close();
    world.machine.step(world.demand, world.now);
    untilQuiet(world);

    assertThat(world.isClosed).isTrue();
    assertThat(world.done.containsAll(running)).isTrue();
    assertThat(world.done.size() + world.ready.size()).isEqualTo(world.put);
  }
}
