package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code nokv restore} that select a mount, a directory or a table, and its target. */
final class PartialRestoreArguments {
    @Option(names = "--mount", paramLabel = "MOUNT", description = "Restores only this mount. With --path or --table, the default is the configured mount.")
    @Nullable
    String mount;

    @Option(names = "--path", paramLabel = "P", description = "Restores only this directory tree.")
    @Nullable
    String path;

    @Option(names = "--table", paramLabel = "NAME", description = "Restores only this permanent table, and no files.")
    @Nullable
    String table;

    @Option(names = "--to-mount", paramLabel = "MOUNT", description = "The target mount, which is created if necessary. Default: the mount of the same name.")
    @Nullable
    String toMount;

    @Option(names = "--to", paramLabel = "P", description = "The target directory, which must not exist yet, or the root of an empty or new mount. Default: the original path.")
    @Nullable
    String to;

    @Option(names = "--with-grants", description = "Also restores the grants on the mount or directory, including any that were revoked after the backup. It needs a "
            + "superuser.")
    boolean withGrants;

    @Option(names = "--allow-omitted-objects", description = "Restores a mount, a directory or a table even if some of its objects cannot be copied, "
            + "such as drafts or grants. Warnings name them.")
    boolean allowsOmittedObjects;

    @Option(names = "--dialect", paramLabel = "NAME", description = "The SQL dialect, nokv or postgresql, for restored views, defaults and checks that have recorded none. Default: the default dialect of the backed-up database.")
    @Nullable
    String dialect;

    boolean isPartial() {
        return mount != null || path != null || table != null;
    }

    void validate(boolean asNode, boolean hasAddress) {
        String problem = null;
        if (asNode && isPartial()) {
            problem = "--as-node restores all mounts; omit --mount and --path" + (table == null ? "" : " and --table");
        } else if (dialect != null && (!isPartial() || !List.of("nokv", "postgresql").contains(dialect))) {
            problem = "--dialect must be nokv or postgresql, and requires --mount or --table";
        } else if (allowsOmittedObjects && !isPartial()) {
            problem = "--allow-omitted-objects requires --mount, --path or --table; a whole database is restored with all its objects";
        } else if (table != null && (path != null || to != null)) {
            problem = "--table restores a table under its own name; omit --path and --to";
        } else if (!isPartial() && (to != null || toMount != null || withGrants || hasAddress)) {
            problem = "--with-grants, --addr, --to and --to-mount require --mount or --path; "
                    + "a whole database can be restored only into an empty data directory (--data)";
        }
        if (problem != null) {
            throw new CommandFailure(ExitCode.USAGE, problem);
        }
    }
}
