package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import io.quorate.samples.benchmark.Workload.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Workloads that send ZooKeeper's protocol without a client library. They measure only the servers,
 * and all sides receive the same bytes.
 */
final class RawWorkloads {
  /** The percentage of reads and of updates. The other requests create znodes. */
  private record Mix(String name, int reads, int updates) {

    RawLoad.Requests on(Records records) {
      SplittableRandom random = new SplittableRandom(reads);
      return connection -> {
        int percent = random.nextInt(100);
        if (percent < reads) {
          connection.read(records.popular());
        } else if (percent < reads + updates) {
          connection.write(records.popular(), records.data);
        } else {
          connection.create(records.added(), records.data);
        }
        return true;
      };
    }
  }

  private static final Mix WRITES = new Mix("writes", 0, 100);

  private static final List<Mix> MIXES =
      List.of(new Mix("reads", 100, 0), new Mix("mixed", 90, 10), WRITES, new Mix("creates", 0, 0));

  private static final Mix INSERT = new Mix("insert", 0, 0);

  /** The workloads of the Yahoo! Cloud Serving Benchmark with these letters. */
  private static final List<Mix> YCSB =
      List.of(
          new Mix("ycsb-a", 50, 50),
          new Mix("ycsb-b", 95, 5),
          new Mix("ycsb-c", 100, 0),
          new Mix("ycsb-d", 95, 0));

  private static final int[] CONNECTIONS = {1, 16, 100};
  private static final int[] IN_FLIGHT = {1, 32};

  private static final int FEW = 1000;
  private static final int MANY = Integer.getInteger("benchmark.znodes", 1_000_000);

  /** Snapshots of a large tree are rare, so a short round could miss their cost. */
  private static final int LONG_ROUND = 5;

  private RawWorkloads() {}

  static List<Workload> all() {
    List<Workload> all = new ArrayList<>();
    Records few = new Records("/raw", FEW, 100);
    for (Mix mix : MIXES) {
      for (int inFlight : IN_FLIGHT) {
        for (int connections : CONNECTIONS) {
          Job job = round -> run(round, mix, few, FEW, connections, inFlight);
          String id = "%s-%dx%d".formatted(mix.name, connections, inFlight);
          Workload workload = new Workload(Group.RAW, id, title(mix, connections, inFlight), job);
          all.add(mix.equals(WRITES) ? workload.withLimit(job) : workload);
        }
      }
    }
    for (int[] shape : new int[][] {{16, 32}, {16, 1}, {1, 1}}) {
      all.add(
          new Workload(
              Group.TLS,
              "tls-%dx%d".formatted(shape[0], shape[1]),
              title(WRITES, shape[0], shape[1]),
              round -> run(round, WRITES, few, FEW, shape[0], shape[1])));
    }
    Records many = new Records("/ycsb", MANY, 64);
    // Each round adds an equal share of the znodes.
    all.add(
        new Workload(
            Group.YCSB,
            INSERT.name,
            "insert",
            round ->
                run(
                    round,
                    INSERT,
                    many,
                    MANY / 5 * Math.max(0, Math.min(round.number() - 1, 5)),
                    16,
                    32)));
    for (Mix mix : YCSB) {
      all.add(
          new Workload(
              Group.YCSB,
              mix.name,
              "YCSB " + mix.name.substring(5).toUpperCase(Locale.ROOT),
              round -> run(round, mix, many, MANY, 16, 32)));
    }
    all.add(
        new Workload(
            Group.TREE_SIZE,
            "writes-million",
            title(WRITES, 16, 32) + ", beside a million znodes",
            round -> {
              many.resize(round.contender().servers(), MANY);
              round.lengthen(round.number() > 0 ? LONG_ROUND : 1);
              return run(round, WRITES, few, FEW, 16, 32);
            }));
    all.add(
        new Workload(
            Group.HEAP,
            "heap",
            "heap per znode, with a million znodes",
            round -> run(round, MIXES.get(0), many, MANY, 1, 1)));
    all.add(
        new Workload(
            Group.RESTART,
            "kill-all",
            "killed with a million znodes",
            Fault.ALL_KILLED,
            round -> run(round, YCSB.get(0), many, MANY, 16, 32)));
    return all;
  }

  private static String title(Mix mix, int connections, int inFlight) {
    return mix.name
        + (connections == 1 ? ", 1 connection" : ", " + connections + " connections")
        + (inFlight == 1 ? "" : " x " + inFlight);
  }

  private static Measured run(
      Round round, Mix mix, Records records, int size, int connections, int inFlight)
      throws Exception {
    List<String> servers = round.contender().servers();
    records.resize(servers, size);
    round.prepared();
    return RawLoad.run(servers, connections, inFlight, round.nanos(), mix.on(records));
  }
}
