package io.nokv.server.cli.namespace;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ReplacedDirectory;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot diff}: what a directory's tree was and is, by path. */
@Command(name = "diff", description = {"Lists the differences in a directory tree between two versions.",
        "It matches entries by inode number, so it shows renames. If the path named another directory, it matches "
                + "them by path. Use nokv snapshot compare for two different paths."}, footer = {"",
                        "Example: nokv snapshot diff /datasets/imagenet run-42"})
final class SnapshotDiffCommand extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
    @Parameters(index = "0", paramLabel = "PATH", description = "The directory.")
    private String path;

    @Parameters(index = "1", paramLabel = "FROM", description = "The label of a snapshot that covers the directory, a version number, or a time such as "
            + "2026-01-31T08:30:00Z.")
    private String from;

    @Parameters(index = "2", paramLabel = "TO", arity = "0..1", description = "The version to compare with, in the same forms as FROM. Default: the latest version.")
    private String to;

    SnapshotDiffCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected Table ask(Namespace namespace) {
        TreeRef later = to == null ? null : SnapshotVersion.tree(namespace, mount(), path, to, 0);
        long last = later == null ? namespace.readVersion() : later.version();
        long directory = later == null ? NamespacePath.find(namespace, mount(), path).inode() : later.directory();
        ResolvedPath first = SnapshotVersion.locate(namespace, mount(), path, from);
        List<Difference> all = new ArrayList<>();
        try (Rows<Difference> rows = ReplacedDirectory.diff(namespace, first.path(), first.version(),
                new TreeRef(mount(), directory, last), _ -> {})) {
            for (Difference next = rows.next(); next != null; next = rows.next()) {
                all.add(next);
            }
        }
        all.sort(Comparator.comparing(d -> d.pathAfter() != null ? d.pathAfter() : d.pathBefore(), Bytes.ORDER));
        Table table = new Table("kind", "type", "path_before", "path_after", "size_before", "size_after", "changes",
                "inode");
        for (Difference d : all) {
            table.row(d.kind().name(), d.attributes().type().name(), path(d.pathBefore()), path(d.pathAfter()),
                    size(d.before()), size(d.after()), changes(d),
                    d.inode());
        }
        return table;
    }

    private String path(byte[] relative) {
        String base = path.replaceAll("/+$", "");
        return relative == null
                ? null
                : relative.length > 0 ? base + "/" + NameEscapes.escape(relative) : base.isEmpty() ? "/" : base;
    }

    static String changes(Difference difference) {
        return difference.changes().stream().map(change -> change.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(","));
    }

    static Long size(Attributes attributes) {
        return attributes == null ? null : attributes.size();
    }
}
