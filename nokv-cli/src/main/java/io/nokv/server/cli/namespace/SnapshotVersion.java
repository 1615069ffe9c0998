package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ReplacedDirectory;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespacePath;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Resolves the version argument of a snapshot command: a label, a version number or a time. */
public final class SnapshotVersion {
    private static final String REMEDY = "nokv snapshot list shows the directory of each snapshot";

    private SnapshotVersion() {}

    /**
     * Returns the version that {@code text} names for the directory at {@code path}. The server resolves labels and numbers.
     *
     * @param present the inode that is at the path now, which may have had another path in the snapshot; 0 to go by the path alone
     * @throws CommandFailure if no snapshot with the label covers the directory
     */
    static long findByInode(Namespace namespace, String mount, String path, long present, String text,
            Consumer<String> warnings) {
        ResolvedPath found = find(namespace, mount, path, present, text, REMEDY);
        SnapshotInfo snapshot = found.snapshot();
        if (present != 0) {
            ReplacedDirectory.check(namespace, mount, found.path(), found.version(),
                    snapshot != null && snapshot.label().equals(text), present).ifPresent(warnings);
        }
        return found.version();
    }

    /** Returns the version that {@code text} names, or 0 if it is null, and the path that the entry at {@code path} had then. */
    public static ResolvedPath locate(Namespace namespace, String mount, String path, @Nullable String text) {
        return text == null
                ? ResolvedPath.literal(0, EntryPath.of(NamespacePath.bytes(path)))
                : find(namespace, mount, path, 0, text, REMEDY);
    }

    /** Returns the directory that {@link #locate} finds. */
    static TreeRef tree(Namespace namespace, String mount, String path, @Nullable String text, long defaultVersion) {
        ResolvedPath found = locate(namespace, mount, path, text);
        long version = text == null ? defaultVersion : found.version();
        return new TreeRef(mount, namespace.lookupPath(mount, found.path().bytes(), true, version).inode(), version);
    }

    /** Resolves a version and a path like {@link #locate}. If the label belongs only to other directories, the error ends with {@code remedy}. */
    public static ResolvedPath find(Namespace namespace, String mount, String path, long present, String text,
            String remedy) {
        EntryPath byPath = EntryPath.of(NamespacePath.bytes(path));
        // The server takes a long number for a version. Commands have always preferred a label, such as a time in nanoseconds.
        List<SnapshotInfo> numbered = LabelResolver.literalVersion(text) == 0
                ? List.of()
                : SnapshotInfo.labelled(namespace.snapshots(mount), text);
        for (EntryPath place : present == 0 ? List.of(byPath) : List.of(EntryPath.ofInode(present), byPath)) {
            if (!numbered.isEmpty()) {
                SnapshotInfo found = new LabelResolver(namespace, namespace, mount).nearest(numbered, place);
                if (found != null) {
                    return namespace.resolvePath(mount, Long.toString(found.readVersion()), byPath);
                }
                continue;
            }
            try {
                return place.start() == 0
                        ? namespace.resolvePath(mount, text, place).requireCovered(mount, text)
                        : ResolvedPath.literal(namespace.resolveVersion(mount, text, place).version(), byPath);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                    throw e;
                }
            }
        }
        if (!SnapshotInfo.labelled(namespace.snapshots(mount), text).isEmpty()) {
            throw new CommandFailure(ExitCode.FAILED, "SNAPSHOT_NOT_FOUND: no snapshot called " + text + " covers "
                    + path + " in mount " + mount + "; " + remedy);
        }
        return ResolvedPath.literal(text.matches("0{1,18}") ? 0 : ofTime(namespace, mount, text), byPath);
    }

    private static long ofTime(Namespace namespace, String mount, String text) {
        Instant time;
        try {
            time = OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
        } catch (DateTimeParseException e) {
            throw new CommandFailure(ExitCode.FAILED, "SNAPSHOT_NOT_FOUND: mount " + mount + " has no snapshot called "
                    + text + "; nokv snapshot list shows them. If you meant a time, include its zone, as in"
                    + " 2026-01-31T08:30:00Z");
        }
        if (!time.isAfter(Instant.ofEpochMilli(1))
                || time.isAfter(Instant.ofEpochMilli((Long.MAX_VALUE >>> TxnRunner.LOGICAL_BITS) - 1))) {
            throw new CommandFailure(ExitCode.USAGE,
                    "time " + text + " is out of range; use a time such as 2026-01-31T08:30:00Z");
        }
        long version = ((time.toEpochMilli() + 1) << TxnRunner.LOGICAL_BITS) - 1;
        // The latest version of an idle database is older than the present time.
        return time.isAfter(Instant.now()) ? version : Math.min(version, namespace.readVersion());
    }
}
