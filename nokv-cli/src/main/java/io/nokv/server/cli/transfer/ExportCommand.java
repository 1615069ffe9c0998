package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.load.bucket.S3Address;
import io.nokv.server.cli.namespace.SnapshotVersion;
import io.nokv.server.cli.support.Destination;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.OwnedReport;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.parquet.ParquetExport;
import io.nokv.server.s3.S3Upload;
import io.nokv.server.trees.JsonLines;
import io.nokv.server.trees.Node;
import io.nokv.server.trees.Trees;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv export}. */
@Command(name = "export", description = {
        "Exports the namespace as JSON Lines or Parquet.",
        "Writes one row per name, with its attributes, extended attributes, symlink target and "
                + "directory quota. The export reads one consistent version, and does not block writes.",
        "It omits tables, views, snapshots and other objects, and names them in warnings.",
        "nokv load, DuckDB, pandas and Spark can read the result."}, footer = {"",
                "Example: nokv export names.jsonl.gz --addr 127.0.0.1:8090",
                "         nokv export names.parquet --mount sets",
                "         nokv export - --mount sets --path /imagenet | head"})
public final class ExportCommand implements Callable<Integer> {
    private static final int BUFFER = 1 << 16;

    enum Format {
        JSONL, PARQUET
    }

    private final Terminal terminal;
    private final UnreadableFiles unreadable = new UnreadableFiles();

    @Parameters(paramLabel = "FILE", description = "The output file, s3://BUCKET/KEY, or - for standard output. JSON Lines output is compressed if the name "
            + "ends in .gz.")
    private String file;

    @Option(names = "--format", paramLabel = "FORMAT", description = "The output format, jsonl or parquet. Default: parquet if FILE ends in .parquet, "
            + "otherwise jsonl.")
    private Format format;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "Exports only this mount. Default: all visible mounts.")
    private String mount;

    @Option(names = "--path", paramLabel = "P", description = "Exports only this directory, which becomes / in the output.")
    private String path;

    @Option(names = "--at", paramLabel = "VERSION", description = "Exports this version: the label of a snapshot that contains the directory, a version number, or a time. Use a "
            + "snapshot if the export takes longer than the retention period. Default: the latest version.")
    private String at = "0";

    @Mixin
    private S3Arguments s3;

    @Mixin
    private NamespaceArguments where;

    ExportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        if (path != null && mount == null) {
            mount = where.config().mount();
        }
        byte[] directory = NamespacePath.bytes(path == null ? "/" : path);
        boolean parquet = format == null
                ? file.toLowerCase(Locale.ROOT).endsWith(".parquet")
                : format == Format.PARQUET;
        s3.requireBucketIfGiven(file);
        if (S3Address.matches(file)) {
            return upload(directory, parquet);
        }
        long names;
        try (OpenNamespace open = where.openToInspect();
                Destination destination = new Destination(file, parquet, terminal)) {
            try {
                names = write(open.namespace(), directory, parquet, destination.stream());
            } catch (UncheckedIOException e) {
                throw destination.failure(e.getCause());
            }
            destination.commit();
        }
        if (!file.equals("-")) {
            printSummary(names, Files.size(Path.of(file)));
        }
        return unreadable.report(terminal);
    }

    private int upload(byte[] directory, boolean parquet) throws IOException {
        try (S3Arguments _ = s3; OpenNamespace open = where.openToInspect()) {
            S3Upload object = s3.connection(terminal).upload(file);
            try {
                long names = write(open.namespace(), directory, parquet, object);
                object.commit();
                printSummary(names, object.size());
            } finally {
                object.abort();
            }
        }
        return unreadable.report(terminal);
    }

    private void printSummary(long names, long bytes) {
        terminal.out().println(String.format(Locale.ROOT, "%,d names, %,d bytes", names, bytes));
    }

    private long write(Namespace namespace, byte[] directory, boolean parquet, OutputStream out) throws IOException {
        if (parquet) {
            ParquetExport rows = new ParquetExport(out);
            long names = export(namespace, directory, rows);
            rows.finish();
            return names;
        }
        try (JsonLines lines = new JsonLines(file.endsWith(".gz") ? new GZIPOutputStream(out, BUFFER) : out)) {
            long names = export(namespace, directory, lines);
            lines.finish();
            return names;
        }
    }

    private long export(Namespace namespace, byte[] directory, Consumer<Node> next) {
        List<String> mounts = mount != null ? List.of(mount) : namespace.mounts().stream().map(Mount::name).toList();
        ResolvedPath from = at.matches("0|[0-9]{17,18}")
                ? ResolvedPath.literal(Long.parseLong(at), EntryPath.of(directory))
                : SnapshotVersion.find(namespace, mount != null ? mount : where.config().mount(),
                        path == null ? "/" : path, 0, at,
                        "pass the snapshot's directory with --path (nokv snapshot list shows it)");
        for (String exported : mounts) {
            OwnedReport.ofExport(terminal, namespace, exported,
                    top(namespace, exported, from), from.version());
        }
        long[] names = {0};
        Trees.export(namespace, mounts, from.path().bytes(), from.version(), node -> {
            next.accept(node);
            names[0]++;
        }, file -> unreadable.add(namespace, file));
        return names[0];
    }

    private long top(Namespace namespace, String exported, ResolvedPath from) {
        try {
            return namespace.lookupPath(exported, from.path().bytes(), true, from.version()).inode();
        } catch (NamespaceException e) {
            if (path == null && e.reason() == Reason.NOT_FOUND) {
                throw new NamespaceException(e.reason(),
                        e.getMessage() + "; if you have access only to a directory, name it with --path", e);
            }
            throw e;
        }
    }
}
