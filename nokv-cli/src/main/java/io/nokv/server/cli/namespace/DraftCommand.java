package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv draft}: clones whose changes are reviewed and merged. */
@Command(name = "draft", description = {"Creates, reviews, merges and drops drafts.",
        "A draft is a copy of a directory tree whose changes can be merged back."}, footer = {"",
                "Example: nokv draft create /datasets/imagenet /work/relabel"}, subcommands = {
                        DraftCommand.Create.class, DraftCommand.Attach.class, DraftCommand.ListDrafts.class,
                        DraftCommand.Diff.class,
                        DraftCommand.Conflicts.class, DraftCommand.Merge.class, DraftCommand.Drop.class})
public final class DraftCommand implements Runnable {
    private static final int CONFLICTS_IN_MESSAGE = 20;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    @Nullable
    HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(Objects.requireNonNull(spec).commandLine(),
                "missing subcommand; use create, attach, list, diff, conflicts, merge or drop");
    }

    private static Table table(Namespace namespace, List<DraftInfo> drafts) {
        Table table = new Table("mount", "path", "origin", "base_version", "created_at");
        for (DraftInfo draft : drafts) {
            table.row(draft.mount(), pathOf(namespace, draft.mount(), draft.inode()),
                    pathOf(namespace, draft.mount(), draft.origin()), draft.baseVersion(),
                    Times.ofMillis(draft.createdAtMillis()));
        }
        return table;
    }

    /** Returns the path of a directory, or null if it is deleted or hidden from the user. */
    static @Nullable String pathOf(Namespace namespace, String mount, long directory) {
        long version = namespace.readVersion();
        Deque<String> names = new ArrayDeque<>();
        try {
            Entry at = namespace.lookupInode(mount, directory, version);
            for (; at.name() != null; at = namespace.lookupInode(mount, at.parent(), version)) {
                names.push(at.name().escaped());
            }
            if (at.inode() == Namespace.TRASH_INODE) {
                names.push(".trash");
            } else if (at.inode() != Namespace.ROOT_INODE) {
                return null;
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
        return "/" + String.join("/", names);
    }

    /** A command on one draft. */
    abstract static class OnDraft extends NamespaceCommand.InMount {
        @Parameters(index = "0", paramLabel = "PATH", description = "The directory of the draft.")
        String path = "";

        OnDraft(Terminal terminal) {
            super(terminal);
        }

        DraftInfo draft(Namespace namespace) {
            long inode = NamespacePath.find(namespace, mount(), path).inode();
            return namespace.drafts().list(mount()).stream().filter(draft -> draft.inode() == inode).findFirst()
                    .orElseThrow(() -> new CommandFailure(ExitCode.FAILED,
                            "NOT_FOUND: " + path + " is not a draft; nokv draft list shows the drafts. "
                                    + DraftInfo.ATTACH_HINT));
        }
    }

    /** A command on one version of a draft. */
    abstract static class OnVersion extends OnDraft {
        @Option(names = "--at", paramLabel = "VERSION", description = "The version of the draft: the label of a snapshot that covers it, a version number, or a "
                + "time such as 2026-01-31T08:30:00Z. Default: the latest version.")
        private @Nullable String at;

        OnVersion(Terminal terminal) {
            super(terminal);
        }

        /** Returns 0 for the latest version. */
        long version(Namespace namespace, DraftInfo draft) {
            return at == null
                    ? 0
                    : SnapshotVersion.findByInode(namespace, mount(), path, draft.inode(), at, this::warnOfReplacement);
        }
    }

    @Command(name = "create", description = "Copies a directory tree to a new draft, without copying file contents.", footer = {
            "", "Example: nokv draft create /datasets/imagenet /work/relabel"})
    static final class Create extends NamespaceCommand.InMount {
        @Parameters(index = "0", paramLabel = "ORIGIN", description = "The directory that merges will change.")
        private String origin = "";

        @Parameters(index = "1", paramLabel = "PATH", description = "The path of the draft, outside ORIGIN.")
        private String path = "";

        @Option(names = "--at", paramLabel = "VERSION", description = "The version of ORIGIN to copy: the label of a snapshot that covers it, a version number, "
                + "or a time such as 2026-01-31T08:30:00Z. Default: the latest version.")
        private @Nullable String at;

        Create(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            TreeRef from = SnapshotVersion.tree(namespace, mount(), origin, at, 0);
            NamespacePath.bytes(path);
            String to = path.replaceAll("/+$", "");
            int slash = to.lastIndexOf('/');
            long parent = NamespacePath.find(namespace, mount(), slash <= 0 ? "/" : to.substring(0, slash)).inode();
            return table(namespace, List.of(namespace.drafts().create(mount(), from.directory(), from.version(), parent,
                    FileName.ofEscaped(to.substring(slash + 1)), _ -> {})));
        }
    }

    @Command(name = "attach", description = {
            "Makes an existing directory a draft, and lists what a merge would delete or change.",
            "Use it after a job has recreated a draft or its origin. The next merge makes ORIGIN equal to PATH."}, footer = {
                    "", "Example: nokv draft attach /datasets/imagenet /work/relabel"})
    static final class Attach extends NamespaceCommand.InMount {
        @Parameters(index = "0", paramLabel = "ORIGIN", description = "The directory that merges will change.")
        private String origin = "";

        @Parameters(index = "1", paramLabel = "PATH", description = "The directory of the draft, outside ORIGIN.")
        private String path = "";

        Attach(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            DraftInfo draft = namespace.drafts().attach(mount(), NamespacePath.find(namespace, mount(), origin).inode(),
                    NamespacePath.find(namespace, mount(), path).inode());
            return SnapshotCompareCommand.table(namespace, draft.base(), draft.at(draft.baseVersion()), false);
        }
    }

    @Command(name = "list", description = "Lists the drafts of a mount.", footer = {"",
            "Example: nokv draft list --mount datasets"})
    static final class ListDrafts extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
        ListDrafts(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            HeldSpace rows = new HeldSpace(namespace, mount());
            HeldSpace blobs = HeldSpace.ofBlobs(namespace, mount());
            Table table = new Table("mount", "path", "origin", "base_version", "created_at", "held_bytes",
                    "held_blob_bytes");
            for (DraftInfo draft : namespace.drafts().list(mount())) {
                table.row(draft.mount(), pathOf(namespace, draft.mount(), draft.inode()),
                        pathOf(namespace, draft.mount(), draft.origin()), draft.baseVersion(),
                        Times.ofMillis(draft.createdAtMillis()), rows.of(draft), blobs.of(draft));
            }
            return table;
        }
    }

    @Command(name = "diff", description = "Lists the changes of a draft since its creation or last merge.", footer = {
            "", "Example: nokv draft diff /work/relabel"})
    static final class Diff extends OnVersion implements NamespaceCommand.Inspection {
        @Option(names = "--by-checksum", description = "Leaves out files that were only rewritten with the same checksum.")
        private boolean byChecksum;

        Diff(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            DraftInfo draft = draft(namespace);
            long version = version(namespace, draft);
            return SnapshotCompareCommand.table(namespace, draft.base(),
                    draft.at(version == 0 ? namespace.readVersion() : version), byChecksum);
        }
    }

    @Command(name = "conflicts", description = "Lists the paths that a draft and its origin have changed differently.", footer = {
            "", "Example: nokv draft conflicts /work/relabel"})
    static final class Conflicts extends OnVersion implements NamespaceCommand.Inspection {
        Conflicts(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            DraftInfo draft = draft(namespace);
            MergeOptions options = MergeOptions.DEFAULT.withVersion(version(namespace, draft)).asDryRun();
            Table table = new Table("path", "in_draft", "in_origin", "changed_path");
            for (MergeConflict one : namespace.drafts().merge(mount(), draft.inode(), options, _ -> {}).conflicts()) {
                table.row(SnapshotCompareCommand.shown(one.path()), one.draft().name(), one.origin().name(),
                        SnapshotCompareCommand.shown(one.changedPath()));
            }
            return table;
        }
    }

    @Command(name = "merge", description = {"Applies the changes of a draft to its origin, in one transaction.",
            "If there are conflicts and no winner, it changes nothing and fails."}, footer = {"",
                    "Example: nokv draft merge /work/relabel"})
    static final class Merge extends OnVersion {
        /** The values of {@code --winner}. */
        private enum Side {
            draft, origin
        }

        @Option(names = "--winner", paramLabel = "SIDE", description = "The side whose state each conflicting path gets: draft or origin.")
        private @Nullable Side winner;

        private final Terminal terminal;

        @Option(names = "--label", paramLabel = "LABEL", description = "Creates a fixed snapshot of the origin at exactly the merge's commit.")
        private @Nullable String label;

        @Option(names = {"-m", "--message"}, paramLabel = "TEXT", description = "A description of that snapshot.")
        private String message = "";

        @Option(names = "--if-unchanged", description = "Fails unless the whole origin still equals the base of the draft.")
        private boolean ifUnchanged;

        Merge(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            DraftInfo draft = draft(namespace);
            MergeOptions options = MergeOptions.DEFAULT.withVersion(version(namespace, draft));
            if (label == null && !message.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, "--message describes a snapshot; add --label");
            }
            options = options.requiringUnchangedOrigin(ifUnchanged).withLabel(
                    label == null ? null : new CommitLabel(label, message, System.getProperty("user.name", "")));
            if (winner != null) {
                options = options.withWinner(MergeOptions.Winner.valueOf(winner.name().toUpperCase(Locale.ROOT)));
            }
            MergeResult result = namespace.drafts().merge(mount(), draft.inode(), options, _ -> {});
            int count = result.conflicts().size();
            if (!result.merged()) {
                throw new CommandFailure(ExitCode.FAILED, "cannot merge " + path + " because of " + count
                        + (count == 1 ? " conflict: " : " conflicts: ")
                        + result.conflicts().stream().limit(CONFLICTS_IN_MESSAGE).map(MergeConflict::toString)
                                .collect(Collectors.joining(", "))
                        + "; nokv draft conflicts lists all, and --winner decides them" + result.attachAdvice());
            }
            result.undoneWarning().ifPresent(warning -> terminal.warn(WarningCode.MERGE_RESULT, warning));
            result.conflicts().forEach(one -> one.duplicateWarning()
                    .ifPresent(warning -> terminal.warn(WarningCode.MERGE_RESULT, "in the origin, " + warning)));
            Table table = new Table("mount", "path", "changes", "conflicts", "base_version", "commit_version");
            table.row(mount(), path, result.changes(), count, result.draftVersion(), result.commitVersion());
            return table;
        }
    }

    @Command(name = "drop", description = "Ends a draft, releases its base version, and moves its directory to the trash.", footer = {
            "", "Example: nokv draft drop /work/relabel"})
    static final class Drop extends OnDraft {
        @Option(names = "--keep-files", description = "Keeps the directory as an ordinary one.")
        private boolean keepFiles;

        private final Terminal terminal;

        Drop(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            DraftInfo draft = draft(namespace);
            Table table = table(namespace, List.of(draft));
            namespace.drafts().drop(mount(), draft.inode(), keepFiles);
            draft.snapshotWarning(namespace)
                    .ifPresent(warning -> terminal.warn(WarningCode.UNFINISHED_CLEANUP, warning));
            return table;
        }
    }
}
