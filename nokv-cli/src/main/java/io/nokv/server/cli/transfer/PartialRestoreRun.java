package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupMount;
import io.nokv.server.backup.Restore;
import io.nokv.server.backup.RestorePoint;
import io.nokv.server.backup.SnapshotBackups;
import io.nokv.server.cli.namespace.SnapshotVersion;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.trees.PartialRestore;
import io.nokv.server.trees.RestoreTarget;
import io.nokv.sql.type.Dialect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The part of {@code nokv restore} that opens a backup, and restores a mount, a directory or a table from it. */
record PartialRestoreRun(Terminal terminal, PartialRestoreArguments part, NamespaceArguments where, S3Arguments s3,
        BackupDirectory backups) {
    /** @param name the only backup to consider, or null */
    void run(@Nullable String name, @Nullable String asOf) {
        if (asOf != null && isSnapshot(name, asOf)) {
            fromSnapshot(name, asOf);
            return;
        }
        BackupMoment wanted = BackupMoment.parse(asOf);
        RestorePoint point = wanted.find(backups, name);
        point.warnings().forEach(this::warn);
        try (Database old = Restore.look(backups, point, DatabaseOptions.of(where.config()))) {
            restore(new BackupMount(old, mount(), 0, backups, point.backup()), wanted.describe(point.backup()));
        }
    }

    /** Returns whether only a snapshot can provide {@code asOf}. */
    private boolean isSnapshot(@Nullable String name, String asOf) {
        try {
            Long version = BackupMoment.parse(asOf).version();
            return version != null && !SnapshotBackups.isCovered(backups, name, version);
        } catch (CommandFailure _) {
            // It is neither a time nor a version, so it is a label.
            return true;
        }
    }

    private void fromSnapshot(@Nullable String name, String snapshot) {
        CommandFailure failure = LabelResolver.literalVersion(snapshot) != 0
                ? new CommandFailure(ExitCode.FAILED, "INVALID_ARGUMENT: no backup covers version " + snapshot
                        + ", or has a snapshot of mount " + mount() + " at that version")
                : new CommandFailure(ExitCode.USAGE,
                        "--as-of must be a time with a zone, such as 2026-01-31T08:30Z, a version, or the label of a snapshot of mount "
                                + mount() + " in a backup, not " + snapshot);
        for (Iterator<RestorePoint> points = SnapshotBackups.containing(backups, name, mount(), snapshot); points
                .hasNext();) {
            RestorePoint point = points.next();
            try (Database old = Restore.look(backups, point, DatabaseOptions.of(where.config()))) {
                ResolvedPath from;
                try {
                    from = part.table != null
                            ? ResolvedPath.literal(old.namespace().resolveVersion(mount(), snapshot, null).version(),
                                    EntryPath.of("/"))
                            : SnapshotVersion.find(old.namespace(), mount(), path(), 0, snapshot,
                                    "pass the snapshot's directory with --path");
                } catch (CommandFailure e) {
                    // An older backup may have this label for the path.
                    failure = e;
                    continue;
                }
                restore(new BackupMount(old, mount(), from.version(), backups, point.backup()), from.path().bytes(),
                        point.backup().created() + ", as of the snapshot at version " + from.version());
                return;
            }
        }
        throw failure;
    }

    private String mount() {
        return part.mount == null ? where.config().mount() : part.mount;
    }

    private String path() {
        return part.path == null ? "/" : part.path;
    }

    private void restore(BackupMount source, String moment) {
        restore(source, NamespacePath.bytes(path()), moment);
    }

    /** @param fromPath the path at the source's version, which a snapshot's directory may have left since */
    private void restore(BackupMount source, byte[] fromPath, String moment) {
        String into = part.toMount == null ? mount() : part.toMount;
        String to = part.to == null ? path() : part.to;
        byte[] toPath = NamespacePath.bytes(to);
        boolean isNew = where.address() == null && (where.dataGiven() || !where.config().store().isElsewhere())
                && DataDirectory.isVacant(where.dataDirectory());
        ContentOptions options = ContentOptions.DEFAULT.withS3(s3.settings());
        try (OpenNamespace open = where.openOrCreate();
                MountContents contents = MountContents.open(source.namespace(), mount(), options)) {
            RestoreTarget target = new RestoreTarget(open.namespace(), into, options, this::warn);
            if (isNew) {
                target.setUnused();
            }
            PartialRestore restore = new PartialRestore(source, target, mount() + " " + moment,
                    part.dialect == null ? null : Dialect.valueOf(part.dialect.toUpperCase(Locale.ROOT)),
                    () -> requireNoOmission(target, "nothing was restored, because the restore would omit the objects"
                            + " that the warnings name; to restore the rest, pass --allow-omitted-objects"));
            if (part.table != null) {
                terminal.out()
                        .println("restored table " + restore.table(part.table, part.withGrants) + " in mount " + into
                                + " from the backup of " + moment);
            } else {
                PartialRestore.Counts counts = restore.tree(contents, fromPath, toPath, part.withGrants);
                terminal.out().println(String.format(Locale.ROOT,
                        "restored %s in mount %s from the backup of %s: %,d entries", to, into, moment,
                        counts.entries()));
                if (counts.tables() > 0) {
                    terminal.out().println(String.format(Locale.ROOT, "restored %,d %s in mount %s", counts.tables(),
                            OwnedKind.TABLE.noun(counts.tables()), into));
                }
            }
            requireNoOmission(target, "the restore has omitted the objects that the warnings name, and has copied"
                    + " everything else; create those objects again, or accept that with --allow-omitted-objects");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void requireNoOmission(RestoreTarget target, String message) {
        if (target.hasOmitted() && !part.allowsOmittedObjects) {
            throw new CommandFailure(ExitCode.FAILED, message);
        }
    }

    private void warn(String warning) {
        terminal.warn(WarningCode.OMITTED_OBJECTS, warning);
    }
}
