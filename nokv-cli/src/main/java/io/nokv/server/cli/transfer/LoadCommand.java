package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.list.ListFiles;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.NativePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv load}. */
@Command(name = "load", description = {
        "Loads a list of paths or an export into the namespace.",
        "Reads CSV, TSV, Parquet, JSON, plain lists, the inventories of S3, GCS and Azure, and the output of "
                + "ls -lR, tar tv, sha256sum, find -printf, aws, mc, rclone, hdfs and nokv export. "
                + "Paths can be in any order, and missing parent "
                + "directories are created. Additional columns become extended attributes.",
        "The whole list is validated before the first write. Without --sync, the target must be a "
                + "new directory or an empty mount. To resume an interrupted load, repeat the command."}, footer = {"",
                        "Example: nokv load files.csv --path /sets/v1 --addr 127.0.0.1:8090",
                        "         nokv load s3://inventories/photos/daily/2026-12-20T01-00Z/manifest.json --sync --delete",
                        "         nokv load names.jsonl.gz --data new-data"})
public final class LoadCommand implements Callable<Integer> {
    private final Terminal terminal;
    private final LoadCounters counters = new LoadCounters();
    /** The number of entries to write; 0 while the input is being read. */
    private volatile long total;

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "One or more input files, which can be compressed with gzip or zstd. Also accepts a "
            + "directory of part files, an s3:// address, or - for standard input.")
    private List<String> files;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The target mount, if the input has only one mount. Default: the mounts named in the "
            + "input, or else the configured mount.")
    private String mount;

    @Option(names = "--path", paramLabel = "P", description = "The target directory, if the input has only one mount. Default: /.")
    private String path = "/";

    @Option(names = "--sync", description = "Allows a target that is not empty, and updates the entries that differ from the list.")
    private boolean sync;

    @Option(names = "--partial", description = "Accepts an empty file, or an export that lacks its last line, such as a filtered export. With --delete, also "
            + "deletes if the list has signs of missing rows, or only old object versions and delete markers.")
    private boolean partial;

    @Option(names = "--adopt-blobs", description = "Makes the mount the owner of the blobs that an export's extents refer to. Their former mount must no longer release "
            + "them, and a failed load releases them. It needs a superuser.")
    private boolean adoptBlobs;

    @Mixin
    private ListArguments input;

    @Mixin
    private WriteArguments write;

    @Mixin
    private S3Arguments s3;

    @Mixin
    private NamespaceArguments where;

    LoadCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        byte[] directory = NamespacePath.bytes(path);
        InputOptions inputOptions = input.options();
        LoadOptions options = write.options(sync).withAdoptBlobs(adoptBlobs);
        if (options.delete() && !sync) {
            throw new CommandFailure(ExitCode.USAGE, write.deletingOption() + " requires --sync");
        }
        if (write.rejects != null && files.stream().anyMatch(this::isRejectsFile)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--rejects would overwrite the input " + write.rejects + "; choose another file for --rejects");
        }
        ListFiles.requireReadable(files);
        LoadSummary summary = new LoadSummary(terminal, counters, options);
        try (OpenNamespace open = write.dryRun ? where.openToInspect() : where.openOrCreate();
                RejectedRows rejected = new RejectedRows(terminal, write.rejects);
                PathList list = new PathList(write.scratch(), PathList.SORT_BYTES, rejected)) {
            try (StatusLine _ = new StatusLine(terminal, this::status)) {
                try {
                    read(list, inputOptions);
                } finally {
                    // The detected format also explains a failure.
                    list.notices().forEach(notice -> StatusLine.print(terminal, notice));
                }
                rejected.beginWriting();
                write(open.forLoading(), list, options, directory);
            }
            summary.print(path, rejected.count(), write.json);
            return rejected.finish(rejected.count());
        }
    }

    /** Returns the name under which the input is recorded, which is that of its first file. */
    private String address() {
        String first = files.getFirst();
        return first.equals("-") || S3Address.matches(first)
                ? first
                : "file://" + NameEscapes.escape(NativePath.bytes(NativePath.absolute(first)));
    }

    private boolean isRejectsFile(String file) {
        return Path.of(file).toAbsolutePath().normalize().equals(write.rejects.toAbsolutePath().normalize());
    }

    private void read(PathList list, InputOptions options) {
        ListReader reader = new ListReader(list, where.config().mount(), counters.read::increment);
        try (S3Arguments _ = s3) {
            new ListFiles(reader, write.scratch(), terminal.in(), address -> s3.connection(terminal).open(address))
                    .read(files,
                            options);
        }
        if (!partial && (reader.rows() == 0 || reader.truncatedAt() != 0)) {
            throw new InputException((reader.rows() == 0
                    ? "the file is empty or has only a header"
                    : "the export is truncated: it ends at line " + reader.truncatedAt()
                            + ", which has \"last\": false")
                    + "; export it again, or pass --partial to load it as it is");
        }
        if (!partial && write.deletingOption() != null && reader.obsoleteRows() == reader.rows()) {
            throw new InputException("nothing was changed: the list has only old versions and delete markers, so "
                    + "--delete would remove every entry; check the list, or pass --partial to load it as it is");
        }
        reader.finish();
    }

    private void write(Namespace namespace, PathList list, LoadOptions options, byte[] directory) {
        total = list.size();
        try {
            new ListLoad(namespace, options, counters, notice -> StatusLine.print(terminal, notice))
                    .withAddress(address())
                    .withPartial(partial)
                    .withGuessedFormat(input.options().format() == InputFormat.AUTO).run(list,
                            mount,
                            where.config().mount(), directory);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.BLOB_NOT_FOUND && !adoptBlobs) {
                throw new NamespaceException(e.reason(), e.getMessage()
                        + "; if the export comes from another mount, pass --adopt-blobs to take over its blobs, or "
                        + "--ignore extents to load the files without their contents",
                        e);
            }
            throw e.reason() == Reason.ALREADY_EXISTS && !sync
                    ? new NamespaceException(e.reason(), e.getMessage() + "; to update existing entries, pass --sync",
                            e)
                    : e;
        }
    }

    private String status() {
        long committed = counters.committed.sum();
        if (total == 0) {
            return String.format(Locale.ROOT, "reading and sorting: %,d rows", counters.read.sum());
        }
        return (terminal.interactiveOutput() ? StatusLine.bar(committed, total) : "loading: ")
                + String.format(Locale.ROOT, "%,d of %,d entries", committed, total);
    }
}
