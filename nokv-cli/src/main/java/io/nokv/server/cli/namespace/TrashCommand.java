package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TrashRestore;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.OwnedReport;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import io.nokv.server.log.Amounts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv trash}: what {@code nokv rm -r} removed. */
@Command(name = "trash", description = "Lists, restores and permanently deletes entries in the trash.", footer = {
        "", "Example: nokv trash list"}, subcommands = {TrashCommand.ListTrash.class, TrashCommand.Restore.class,
                TrashCommand.Empty.class})
public final class TrashCommand implements Runnable {
    private static final long NANOS_PER_MILLI = 1_000_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use list, restore or empty");
    }

    /**
     * Something in the trash.
     *
     * @param in the directory that keeps it
     */
    private record Removed(Entry in, Entry entry, String path) {}

    /** By the time of their removal. */
    private static List<Removed> all(Namespace namespace, String mount) {
        List<Removed> all = new ArrayList<>();
        for (Entry in : entries(namespace, mount, Namespace.TRASH_INODE)) {
            for (Entry entry : entries(namespace, mount, in.inode())) {
                all.add(new Removed(in, entry, path(namespace, mount, in, entry)));
            }
        }
        return all;
    }

    private static List<Entry> entries(Namespace namespace, String mount, long directory) {
        List<Entry> entries = new ArrayList<>();
        FileName after = null;
        try {
            do {
                var page = namespace.readDirPlus(mount, directory, after, Namespace.MAX_PAGE, 0);
                entries.addAll(page.entries());
                after = page.next();
            } while (after != null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            // Nothing was ever removed in this mount, or it has gone meanwhile.
        }
        return entries;
    }

    /** Null when it is not known. */
    private static String path(Namespace namespace, String mount, Entry in, Entry entry) {
        try {
            String parent = NameEscapes.escape(namespace.getXattr(mount, in.inode(), Namespace.REMOVED_FROM, 0));
            return (parent.equals("/") ? "" : parent) + "/" + entry.name().escaped();
        } catch (NamespaceException e) {
            if (e.reason() == Reason.XATTR_NOT_FOUND || e.reason() == Reason.NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** What the commands name so: FAILED when there is none. */
    private static Removed find(Namespace namespace, String mount, String name) {
        return all(namespace, mount).stream().filter(removed -> removed.in.name().escaped().equals(name)).findFirst()
                .orElseThrow(() -> new CommandFailure(ExitCode.FAILED,
                        "NOT_FOUND: the trash of mount " + mount + " has no entry " + name + "; see nokv trash list"));
    }

    private static Table table(Namespace namespace, String mount, List<Removed> all, boolean hasUnits) {
        Table table = new Table("name", "path", "files", hasUnits ? "size" : "bytes", "removed_at");
        for (Removed removed : all) {
            DiskUsage usage = usage(namespace, mount, removed.entry.attributes());
            table.row(removed.in.name().escaped(), removed.path, usage == null ? null : usage.files(),
                    usage == null ? null : hasUnits ? Amounts.bytes(usage.bytes()) : (Object) usage.bytes(),
                    Times.ofMillis(removed.in.attributes().createdNs() / NANOS_PER_MILLI));
        }
        return table;
    }

    /** Returns null for a private directory of another login. */
    private static @Nullable DiskUsage usage(Namespace namespace, String mount, Attributes removed) {
        try {
            return removed.isDirectory()
                    ? namespace.du(mount, removed.inode(), 0)
                    : new DiskUsage(1, 0, removed.size());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            return null;
        }
    }

    @Command(name = "list", description = "Lists the entries that can be restored.", footer = {"",
            "Example: nokv trash list --json"})
    static final class ListTrash extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
        ListTrash(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(namespace, mount(), all(namespace, mount()), isForPerson());
        }
    }

    @Command(name = "restore", description = "Restores an entry to its original path or to a new one.", footer = {"",
            "Example: nokv trash restore 20260101T120000.000Z-33554432 --to /datasets/found"})
    static final class Restore extends NamespaceCommand.InMount {
        @Parameters(paramLabel = "NAME", description = "The entry's name, as shown by nokv trash list.")
        private String name;

        @Option(names = "--to", paramLabel = "PATH", description = "The path to restore it to. Default: its original path.")
        private String to;

        private final Terminal terminal;

        Restore(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            Removed removed = find(namespace, mount(), name);
            String path = to == null ? removed.path : to;
            if (path == null) {
                throw new CommandFailure(ExitCode.USAGE,
                        "the original path of " + name + " is unknown; specify a destination with --to PATH");
            }
            if (path.indexOf('/') > 0) {
                throw new CommandFailure(ExitCode.USAGE, "a path in a mount must start with '/': " + path);
            }
            TrashRestore.restore(namespace, mount(), removed.in, removed.entry.name(), path, to == null);
            explain("Restored " + path + ".");
            if (removed.entry.attributes().facts().source() != 0) {
                terminal.err().println("nokv: only the index entries are restored; no file comes back in their source");
            }
            Table table = new Table("mount", "path", "inode");
            table.row(mount(), path, removed.entry.inode());
            return table;
        }
    }

    @Command(name = "empty", description = "Permanently deletes one entry or all entries in the trash.", footer = {"",
            "Example: nokv trash empty"})
    static final class Empty extends NamespaceCommand.InMount {
        @Parameters(paramLabel = "NAME", arity = "0..1", description = "The entry's name, as shown by nokv trash list. Default: all entries.")
        private String name;

        private final Terminal terminal;

        Empty(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            List<Removed> gone = name == null ? all(namespace, mount()) : List.of(find(namespace, mount(), name));
            Table table = table(namespace, mount(), gone, isForPerson());
            purge(terminal, namespace, mount(), gone, name == null);
            return table;
        }
    }

    /** Deletes everything in a mount's trash for good, and reports the objects that this detaches. */
    static void empty(Terminal terminal, Namespace namespace, String mount) {
        purge(terminal, namespace, mount, all(namespace, mount), true);
    }

    private static void purge(Terminal terminal, Namespace namespace, String mount, List<Removed> gone, boolean isAll) {
        if (gone.stream().anyMatch(removed -> removed.entry.attributes().isDirectory())) {
            OwnedReport.ofPurge(terminal, namespace, mount, isAll ? Namespace.TRASH_INODE : gone.getFirst().in.inode());
        }
        for (Entry in : isAll ? entries(namespace, mount, Namespace.TRASH_INODE) : List.of(gone.getFirst().in)) {
            namespace.apply(new Mutation.RemoveSubtree(mount, Namespace.TRASH_INODE, in.name()), null);
        }
    }
}
