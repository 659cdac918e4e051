package io.quorate.server.config;

import java.time.Duration;

/** When the leader deletes znodes whose time is over. */
public record TreeConfig(
    @Setting(
            name = "sweep.due.interval",
            value = "250ms",
            min = "10ms",
            max = "10m",
            doc = "How often the leader deletes expired znodes.")
        Duration dueInterval,
    @Setting(
            name = "sweep.containers.interval",
            value = "1m",
            min = "10ms",
            max = "24h",
            doc = "How often the leader deletes empty containers.")
        Duration containersInterval,
    @Setting(
            name = "sweep.containers.unused",
            value = "5m",
            min = "100ms",
            max = "240000h",
            doc = "Lifetime of a container that never had a child.")
        Duration containerUnused,
    @Setting(
            name = "sweep.batch.max",
            value = "1_000",
            min = "1",
            max = "10_000",
            doc = "Maximum znodes that one log entry deletes.")
        int sweepBatchMax) {}
