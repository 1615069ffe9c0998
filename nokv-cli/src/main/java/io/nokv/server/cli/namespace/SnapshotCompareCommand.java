package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot compare}. */
@Command(name = "compare", description = {"Compares any two directory trees by path, each at any version.",
        "A renamed entry appears as removed and created. Use nokv snapshot diff to see the renames between two versions of "
                + "one directory."}, footer = {"",
                        "Example: nokv snapshot compare /datasets/imagenet --from run-42"})
final class SnapshotCompareCommand extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
    @Parameters(index = "0", paramLabel = "PATH", description = "The first directory.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "TO_PATH", arity = "0..1", description = "The second directory. Default: PATH.")
    private @Nullable String toPath;

    @Option(names = "--from", paramLabel = "VERSION", description = "The version of the first directory: the label of a snapshot that covers it, a version "
            + "number, or a time such as 2026-01-31T08:30:00Z. Default: the latest version.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "VERSION", description = "The version of the second directory. Default: the latest version.")
    private @Nullable String to;

    @Option(names = "--by-checksum", description = "Leaves out files that were only rewritten with the same checksum.")
    private boolean byChecksum;

    SnapshotCompareCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected Table ask(Namespace namespace) {
        long latest = namespace.readVersion();
        return table(namespace, SnapshotVersion.tree(namespace, mount(), path, from, latest),
                SnapshotVersion.tree(namespace, mount(), toPath == null ? path : toPath, to, latest), byChecksum);
    }

    /** Returns the differences between two trees. */
    static Table table(Namespace namespace, TreeRef before, TreeRef after, boolean byChecksum) {
        Table table = new Table("kind", "type", "path", "size_before", "size_after", "changes", "to_version");
        try (Rows<Difference> rows = namespace.diffTrees(before, after, _ -> {})) {
            for (Difference d = rows.next(); d != null; d = rows.next()) {
                if (byChecksum && d.isRewriteOfSameBytes(namespace.contents(), before, after)) {
                    continue;
                }
                table.row(d.kind().name(), d.attributes().type().name(),
                        shown(Objects.requireNonNullElse(d.pathAfter(), d.pathBefore())),
                        SnapshotDiffCommand.size(d.before()), SnapshotDiffCommand.size(d.after()),
                        SnapshotDiffCommand.changes(d), after.version());
            }
        }
        return table;
    }

    static String shown(byte[] relativePath) {
        return relativePath.length == 0 ? "." : NameEscapes.escape(relativePath);
    }
}
