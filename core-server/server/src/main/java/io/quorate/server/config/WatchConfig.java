package io.quorate.server.config;

import io.quorate.server.config.Setting.Form;

/**
 * The changes that a server remembers for clients that reconnect.
 *
 * @param sliceWork watches, changes or frames that are handled before the server checks the time
 * @param turnSlices slices after which a turn ends, even if the clock stands still
 */
public record WatchConfig(
    @Setting(
            name = "watch.history.changes.max",
            value = "65_536",
            max = "100_000_000",
            doc =
                "Recent changes to keep for reconnecting clients. A client that missed more gets a"
                    + " resync event. 0 disables the history.")
        int historyChangesMax,
    @Setting(
            name = "watch.history.bytes.max",
            form = Form.SIZE,
            value = "32MiB",
            max = "64GiB",
            doc =
                "Memory for these changes. A command with more than 8MiB of changes empties the"
                    + " history.")
        long historyBytesMax,
    @Setting(name = "watch.slice.work", value = "128", min = "1") int sliceWork,
    @Setting(name = "watch.turn.slices", value = "1_000_000", min = "1") int turnSlices) {}
