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
                "Memory for the newest changes, which the console shows and the audit log reads. At"
                    + " most an eighth of the memory budget.")
        long journalBytesMax,
    @Setting(name = "audit.file", doc = "File of the audit log. Without it, there is no audit log.")
        @Nullable Path file,
    @Setting(
            name = "audit.file.bytes",
            form = Form.SIZE,
            value = "100MiB",
            min = "4KiB",
            max = "1024GiB",
            doc = "Size at which the server renames the file to FILE.1 and begins a new one.")
        long fileBytes,
    @Setting(
            name = "audit.files.kept",
            value = "10",
            min = "1",
            max = "1000",
            doc = "Number of renamed files to keep.")
        int filesKept,
    @Setting(
            name = "audit.reads",
            value = "off",
            doc = "Whether reads and new watches are logged too.")
        boolean reads,
    @Setting(name = "audit.paths", value = "/", doc = "Subtrees whose operations are logged.")
        List<String> paths,
    @Setting(name = "audit.paths.excluded", doc = "Subtrees whose operations are not logged.")
        List<String> excludedPaths,
    @Setting(
            name = "audit.identities.excluded",
            doc = "Identities whose operations are not logged.")
        List<Identity> excludedIdentities) {}
