package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.merge.VersionHistory;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import io.nokv.server.log.Amounts;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv snapshot}: published versions of subtrees. */
@Command(name = "snapshot", description = {
        "Creates, lists, compares, restores, clones, checks and retires snapshots.",
        "A snapshot is a read-only version of a directory tree."}, footer = {
                "",
                "Example: nokv snapshot create /datasets/imagenet --label run-42"}, subcommands = {
                        SnapshotCommand.Create.class, SnapshotCommand.ListSnapshots.class, SnapshotDiffCommand.class,
                        SnapshotRestoreCommand.class, SnapshotCloneCommand.class, SnapshotCompareCommand.class,
                        SnapshotRollbackCommand.class, SnapshotCheckCommand.class,
                        SnapshotCommand.Retire.class,
                        SnapshotScheduleCommand.class, SnapshotCommand.Narrow.class, SnapshotCommand.Settings.class})
public final class SnapshotCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand; use create, list, schedule, diff, compare, restore, rollback, clone, check, retire, narrow or settings");
    }

    private static Table table(List<SnapshotInfo> snapshots) {
        Table table = new Table("mount", "root_inode", "read_version", "label", "created_at");
        for (SnapshotInfo snapshot : snapshots) {
            table.row(snapshot.mount(), snapshot.rootInode(), snapshot.readVersion(), snapshot.label(),
                    Times.ofMillis(snapshot.createdAtMillis()));
        }
        return table;
    }

    private static long rootInode(Namespace namespace, String mount, String root) {
        return root.matches("[0-9]{1,18}") ? Long.parseLong(root) : NamespacePath.find(namespace, mount, root).inode();
    }

    private static long readVersion(Namespace namespace, String mount, String root, long rootInode, String version) {
        List<SnapshotInfo> own = namespace.snapshots(mount).stream().filter(s -> s.rootInode() == rootInode).toList();
        List<Long> labelled = SnapshotInfo.labelled(own, version).stream().map(SnapshotInfo::readVersion).toList();
        if (!labelled.isEmpty() && own.stream().map(SnapshotInfo::readVersion)
                .anyMatch(other -> other.toString().equals(version) && !labelled.contains(other))) {
            throw new CommandFailure(ExitCode.FAILED, version + " is both the version of one snapshot and the label of "
                    + "another, whose version is " + labelled.getFirst() + "; specify that version to select the "
                    + "labelled snapshot, or 0" + version + " to select the other");
        }
        if (labelled.isEmpty() && !version.matches("0?[0-9]{1,18}")) {
            throw new CommandFailure(ExitCode.FAILED, "SNAPSHOT_NOT_FOUND: directory " + root
                    + " has no snapshot called " + version + "; nokv snapshot list shows the snapshots");
        }
        return labelled.isEmpty() ? Long.parseLong(version) : labelled.getFirst();
    }

    @Command(name = "create", description = {
            "Creates a snapshot of a directory tree.",
            "The snapshot can be read until it is retired."}, footer = {
                    "", "Example: nokv snapshot create /datasets/imagenet --label run-42"})
    static final class Create extends NamespaceCommand.InMount {
        @Parameters(paramLabel = "PATH", description = "The directory.")
        private String path;

        @Option(names = "--label", paramLabel = "TEXT", description = "A label by which you can refer to the snapshot. Default: none.")
        private String label = "";

        @Option(names = "--ttl", paramLabel = "TIME", converter = Millis.class, description = "Retires the snapshot after this time, such as 12h or 30d. Default: never.")
        private long ttlMillis;

        @Option(names = "--keep-existing", description = "If the directory has a snapshot with the label, prints it and creates none, so a script can be repeated safely.")
        private boolean keepExisting;

        @Option(names = "--fixed", description = "Creates a fixed snapshot: its label cannot be reused, and it holds only the blobs below PATH. It needs --label, and "
                + "excludes --ttl.")
        private boolean fixed;

        @Option(names = "--message", paramLabel = "TEXT", description = "Describes a fixed snapshot.")
        private @Nullable String message;

        private final Terminal terminal;

        Create(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (fixed ? ttlMillis != 0 : message != null) {
                throw new CommandFailure(ExitCode.USAGE,
                        fixed
                                ? "a fixed snapshot does not expire; omit --ttl or --fixed"
                                : "--message requires --fixed");
            }
            long root = NamespacePath.find(namespace, mount(), path).inode();
            if (fixed) {
                SnapshotInfo created = namespace.createFixedSnapshot(mount(), root, label,
                        Objects.requireNonNullElse(message, ""), System.getProperty("user.name", ""), keepExisting);
                ImportedBytes.warn(terminal, namespace, mount(), path, created.readVersion());
                return result(created);
            }
            return result(keepExisting
                    ? namespace.ensureSnapshot(mount(), root, label, ttlMillis)
                    : namespace.snapshotSubtree(mount(), root, label, ttlMillis));
        }

        private Table result(SnapshotInfo snapshot) {
            String name = snapshot.label().isEmpty() ? Long.toString(snapshot.readVersion()) : snapshot.label();
            explain(path + " has the snapshot " + name + ". Return to it with nokv snapshot restore.");
            return table(List.of(snapshot));
        }
    }

    @Command(name = "list", description = "Lists the snapshots of a mount, with an estimate of the space that each holds.", footer = {
            "",
            "Example: nokv snapshot list --json"})
    static final class ListSnapshots extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
        ListSnapshots(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            HeldSpace space = new HeldSpace(namespace, mount());
            HeldSpace blobs = HeldSpace.ofBlobs(namespace, mount());
            if (isForPerson()) {
                return overview(namespace, blobs);
            }
            Table table = new Table("mount", "root_inode", "read_version", "label", "created_at", "keeps_history",
                    "held_bytes", "held_blob_bytes", "fixed", "path", "author", "message");
            for (SnapshotInfo one : namespace.snapshots(mount())) {
                SnapshotInfo.Fixed fixed = one.fixed();
                table.row(one.mount(), one.rootInode(), one.readVersion(), one.label(),
                        Times.ofMillis(one.createdAtMillis()), one.keepsHistory(), space.of(one), blobs.of(one),
                        fixed != null,
                        fixed == null ? null : fixed.path().toString(), fixed == null ? null : fixed.author(),
                        fixed == null ? null : fixed.message());
            }
            return table;
        }

        /** A snapshot without a label has its version in that column, and one of a removed directory has its inode as the path. */
        private Table overview(Namespace namespace, HeldSpace blobs) {
            Table table = new Table("path", "label", "created_at", "held_blobs", "author", "message");
            for (SnapshotInfo one : namespace.snapshots(mount())) {
                SnapshotInfo.Fixed fixed = one.fixed();
                Long held = blobs.of(one);
                table.row(fixed != null ? fixed.path().toString() : pathOf(namespace, one),
                        one.label().isEmpty() ? Long.toString(one.readVersion()) : one.label(),
                        Instant.ofEpochSecond(one.createdAtMillis() / 1_000).toString(),
                        held == null ? null : Amounts.bytes(held),
                        fixed == null ? null : fixed.author(), fixed == null ? null : VersionHistory.message(one));
            }
            return table;
        }

        private String pathOf(Namespace namespace, SnapshotInfo snapshot) {
            String path = DraftCommand.pathOf(namespace, mount(), snapshot.rootInode());
            return path != null ? path : Long.toString(snapshot.rootInode());
        }
    }

    @Command(name = "retire", description = "Retires a snapshot, so that its old versions can be garbage-collected.", footer = {
            "", "Example: nokv snapshot retire /datasets/imagenet run-42"})
    static final class Retire extends NamespaceCommand.InMount {
        @Parameters(index = "0", paramLabel = "ROOT_INODE", description = "The snapshot's root inode, as shown by nokv snapshot list, or the path of that directory.")
        private String root;

        @Parameters(index = "1", paramLabel = "READ_VERSION", description = "The snapshot's read version, as shown by nokv snapshot list, or its label.")
        private String version;

        @Option(names = "--force", description = "Retires the snapshot even if it is fixed. Its label can then be reused.")
        private boolean force;

        Retire(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            SnapshotInfo fixed = fixedAtPath(namespace);
            long rootInode = fixed != null ? fixed.rootInode() : rootInode(namespace, mount(), root);
            long readVersion = fixed != null
                    ? fixed.readVersion()
                    : readVersion(namespace, mount(), root, rootInode, version);
            try {
                return table(List.of(namespace.retireSnapshot(mount(), rootInode, readVersion, force)));
            } catch (NamespaceException e) {
                if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                    throw e;
                }
                throw new CommandFailure(ExitCode.FAILED,
                        e.reason() + ": " + e.getMessage() + rounded(namespace, rootInode, readVersion));
            }
        }

        /** Returns the fixed snapshot that was taken of the path, which may name another directory now. */
        private @Nullable SnapshotInfo fixedAtPath(Namespace namespace) {
            if (!root.startsWith("/")) {
                return null;
            }
            EntryPath path = EntryPath.of(NamespacePath.bytes(root));
            return LabelResolver.candidates(namespace.snapshots(mount()), version).stream().filter(one -> {
                SnapshotInfo.Fixed fixed = one.fixed();
                return fixed != null && fixed.path().startsWith(path) && path.startsWith(fixed.path());
            }).findAny().orElse(null);
        }

        /** What to say when the version went through a program that keeps numbers as doubles; else nothing. */
        private String rounded(Namespace namespace, long rootInode, long readVersion) {
            return namespace.snapshots(mount()).stream()
                    .filter(s -> s.rootInode() == rootInode && (double) s.readVersion() == (double) readVersion)
                    .findFirst()
                    .map(s -> ", but there is one at " + s.readVersion()
                            + "; jq and JavaScript round large numbers, so use read_version_text from the JSON output")
                    .orElse("");
        }
    }

    @Command(name = "narrow", description = {"Makes snapshots keep only their own version.",
            "Snapshots from before release 0.4.0 also keep all later versions, in every mount. Narrowing lets those be garbage-collected, and cannot be undone."}, footer = {
                    "", "Example: nokv snapshot narrow --all"})
    static final class Narrow extends NamespaceCommand.InMount {
        @Parameters(index = "0", arity = "0..1", paramLabel = "ROOT_INODE", description = "The snapshot's root inode, or the path of that directory.")
        private @Nullable String root;

        @Parameters(index = "1", arity = "0..1", paramLabel = "READ_VERSION", description = "The snapshot's read version, or its label.")
        private @Nullable String version;

        @Option(names = "--all", description = "Narrows the snapshots of all mounts.")
        private boolean all;

        Narrow(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            SnapshotRetention retention = namespace.retention();
            if (all && root == null) {
                return table(namespace.mounts().stream().flatMap(mount -> namespace.snapshots(mount.name()).stream())
                        .filter(SnapshotInfo::keepsHistory).flatMap(one -> narrowUnlessRetired(retention, one))
                        .toList());
            }
            if (all || root == null || version == null) {
                throw new CommandFailure(ExitCode.USAGE, "specify either ROOT_INODE and READ_VERSION, or --all");
            }
            long rootInode = rootInode(namespace, mount(), root);
            return table(List.of(
                    retention.narrow(mount(), rootInode, readVersion(namespace, mount(), root, rootInode, version))));
        }

        private static Stream<SnapshotInfo> narrowUnlessRetired(SnapshotRetention retention, SnapshotInfo snapshot) {
            try {
                return Stream.of(retention.narrow(snapshot.mount(), snapshot.rootInode(), snapshot.readVersion()));
            } catch (NamespaceException e) {
                if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                    throw e;
                }
                return Stream.empty();
            }
        }
    }

    @Command(name = "settings", description = "Shows or changes the database's settings for new snapshots.", footer = {
            "", "Example: nokv snapshot settings --keep-history false"})
    static final class Settings extends NamespaceCommand implements NamespaceCommand.Inspection {
        @Option(names = "--keep-history", arity = "1", paramLabel = "BOOLEAN", description = "Whether new snapshots also keep all later versions readable. It is true in an upgraded database, and false in a new one.")
        private @Nullable Boolean keepHistory;

        Settings(Terminal terminal) {
            super(terminal);
        }

        @Override
        public boolean onlyReads() {
            return keepHistory == null;
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (keepHistory != null) {
                namespace.retention().setKeepsHistory(keepHistory);
            }
            Table table = new Table("keep_history");
            table.row(namespace.retention().keepsHistory());
            return table;
        }
    }
}
