package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.TreeAttributes;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv chown} and {@code nokv chmod}. */
public final class AttributeCommands {
    /** So that ACLs follow a mode, and a file that gets another owner loses its setuid bit, as on Linux. */
    private static final Identity ROOT = new Identity(0, 0, Set.of(), 0);

    private AttributeCommands() {}

    abstract static class OfTree extends NamespaceCommand.InMount {
        @Option(names = {"-R",
                "--recursive"}, description = "Also changes everything below the directory. If it is interrupted, run the command again "
                        + "to change the rest.")
        private boolean recursive;

        @Parameters(index = "1", paramLabel = "PATH", description = "The entry to change. Symlinks are not followed.")
        private String path;

        OfTree(Terminal terminal) {
            super(terminal);
        }

        /** See {@link TreeAttributes#change}; CommandFailure for arguments that cannot be used. */
        abstract Function<Attributes, Mutation.SetAttr> change(String mount);

        @Override
        protected final Table ask(Namespace namespace) {
            Function<Attributes, Mutation.SetAttr> change = change(mount());
            Entry top = namespace.lookupPath(mount(), NamespacePath.bytes(path), false, 0);
            TreeAttributes.Report done = CallContext.of(ROOT)
                    .call(() -> TreeAttributes.change(namespace, mount(), top, recursive, change));
            Table table = new Table("mount", "path", "entries", "changed");
            table.row(mount(), path, done.entries(), done.changed());
            return table;
        }
    }

    @Command(name = "chown", description = "Changes the owner or group of an entry or a tree.", footer = {
            "", "Example: nokv chown -R 1000:100 /datasets"})
    public static final class Chown extends OfTree {
        @Parameters(index = "0", paramLabel = "OWNER", description = "The new owner as UID, UID:GID or :GID, with numeric IDs.")
        private String owner;

        Chown(Terminal terminal) {
            super(terminal);
        }

        @Override
        Function<Attributes, Mutation.SetAttr> change(String mount) {
            String[] parts = owner.split(":", 2);
            Integer gid = parts.length == 1 ? null : id(parts[1]);
            Integer uid = gid != null && parts[0].isEmpty() ? null : id(parts[0]);
            return now -> (uid == null || uid == now.uid()) && (gid == null || gid == now.gid())
                    ? null
                    : new Mutation.SetAttr(mount, now.inode(), null, uid, gid, null, null, null, null);
        }

        private Integer id(String text) {
            try {
                return Integer.parseUnsignedInt(text);
            } catch (NumberFormatException e) {
                throw new CommandFailure(ExitCode.USAGE,
                        "invalid owner " + owner + "; use UID, UID:GID or :GID with numbers up to 4294967295");
            }
        }
    }

    @Command(name = "chmod", description = {
            "Changes the mode of an entry or a tree.",
            "The mode of a symlink is not changed."}, footer = {
                    "", "Example: nokv chmod -R 640 --directories 750 /datasets"})
    public static final class Chmod extends OfTree {
        @Parameters(index = "0", paramLabel = "MODE", description = "The new mode, in octal.")
        private String mode;

        @Option(names = "--directories", paramLabel = "MODE", description = "A separate mode for directories.")
        private String directories;

        Chmod(Terminal terminal) {
            super(terminal);
        }

        @Override
        Function<Attributes, Mutation.SetAttr> change(String mount) {
            int ofFiles = octal(mode);
            int ofDirectories = directories == null ? ofFiles : octal(directories);
            return now -> {
                int wanted = now.isDirectory() ? ofDirectories : ofFiles;
                return now.mode() == wanted || now.type() == FileType.SYMLINK
                        ? null
                        : new Mutation.SetAttr(mount, now.inode(), wanted, null, null, null, null, null, null);
            };
        }

        private static int octal(String text) {
            if (!text.matches("0?[0-7]{1,4}")) {
                throw new CommandFailure(ExitCode.USAGE, "invalid mode " + text + "; use an octal number up to 7777");
            }
            return Integer.parseInt(text, 8);
        }
    }
}
