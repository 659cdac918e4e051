package io.quorate.server.config;

import io.quorate.data.Identity;
import io.quorate.server.config.Setting.Form;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The journal, the audit log and its filters. */
public record AuditConfig(
    @Setting(
            name = "journal.bytes.max",
            form = Form.SIZE,
            value = "32MiB",
            min = "1MiB",
            max = "64GiB",
            doc =
                "Memory for recent changes, which the console and the audit log read; at most 1/8"
                    + " of the memory budget.")
        long journalBytesMax,
    @Setting(name = "audit.file", doc = "Turns the audit log on and names its file.")
        @Nullable Path file,
    @Setting(
            name = "audit.file.bytes",
            form = Form.SIZE,
            value = "100MiB",
            min = "4KiB",
            max = "1024GiB",
            doc = "Size at which the file is rotated.")
        long fileBytes,
    @Setting(
            name = "audit.files.kept",
            value = "10",
            min = "1",
            max = "1000",
            doc = "Number of rotated files to keep.")
        int filesKept,
    @Setting(name = "audit.reads", value = "off", doc = "Also logs reads and new watches.")
        boolean reads,
    @Setting(name = "audit.paths", value = "/", doc = "Subtrees to log.") List<String> paths,
    @Setting(name = "audit.paths.excluded", doc = "Subtrees to omit.") List<String> excludedPaths,
    @Setting(
            name = "audit.identities.excluded",
            doc = "Identities to omit, except for their logins.")
        List<Identity> excludedIdentities) {}
