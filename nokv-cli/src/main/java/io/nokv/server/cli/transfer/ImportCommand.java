package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.bucket.ObjectEntries;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.TreeImport;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanRecord;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.NativePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.DataDirectory;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv import}. */
@Command(name = "import", description = {
        "Imports the metadata of a directory tree or an S3 bucket.",
        "From a directory, it imports every name with its type, mode, owner, size, times, device "
                + "number, symlink target and hard links. From a bucket, it imports each object's key, "
                + "size, time, ETag and storage class. It reads no file contents.",
        "Run the command again to update the namespace or to resume after a crash. Entries that "
                + "are not in the source are kept unless you pass --delete. Exits with 1 if part of the "
                + "source could not be read."}, footer = {"",
                        "Example: nokv import /usr --same-path",
                        "         nokv import /data/sets --path /datasets --delete --addr 127.0.0.1:8090",
                        "         nokv import s3://photos/2026 --path /photos",
                        "         nokv import /data/sets --path /live --follow --addr 127.0.0.1:8090"})
public final class ImportCommand implements Callable<Integer> {
    private static final int MAX_SCAN_THREADS = 256;

    private final Terminal terminal;

    @Parameters(paramLabel = "SRC", description = "The source directory, or s3://BUCKET/PREFIX.")
    private String source;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The target mount, which is created if necessary. Default: the configured mount, or "
            + "\"default\".")
    private String mount;

    @Option(names = "--path", paramLabel = "P", description = "The target directory in the mount. Default: /.")
    private String path;

    @Option(names = "--same-path", description = "Imports a directory under its own absolute path, and s3://BUCKET/PREFIX under /BUCKET/PREFIX, instead of --path.")
    private boolean samePath;

    @Option(names = {"-x",
            "--one-file-system"}, description = "Does not descend into directories on other file systems.")
    private boolean oneFileSystem;

    @Mixin
    private SubtreeArguments subtrees;

    @Option(names = {"-X",
            "--xattrs"}, description = "Also imports extended attributes and default ACLs. Access ACLs are always imported. Without --follow, it deletes "
                    + "every extended attribute that the source lacks.")
    private boolean xattrs;

    @Option(names = "--locations", description = "Stores the absolute path of each file as its file:// location. The objects of a bucket always "
            + "get their location.")
    private boolean locations;

    @Option(names = "--metadata", description = "Also imports the content type and the user metadata of each object as s3.content-type and user.NAME, with one "
            + "request per object.")
    private boolean metadata;

    @Option(names = "--tags", description = "Also imports the tags of each object as s3.tag.NAME, with one request per object.")
    private boolean tags;

    @Option(names = "--scan-threads", paramLabel = "N", description = "The number of concurrent reads of the source, 1 to 256. Default: 64 for a directory, 16 for a bucket. Lower it to "
            + "spare a busy file server.")
    private Integer scanThreads;

    @Mixin
    private FollowArguments follow;

    @Mixin
    private WriteArguments write;

    @Mixin
    private S3Arguments s3;

    @Mixin
    private NamespaceArguments where;

    ImportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        LoadOptions limits = write.options(true);
        if (samePath && path != null) {
            throw new CommandFailure(ExitCode.USAGE, "--same-path cannot be combined with --path");
        }
        source = samePath && !S3Address.matches(source) ? NativePath.logical(source) : source;
        path = samePath ? ownPath(source) : Objects.requireNonNullElse(path, "/");
        if (scanThreads != null && (scanThreads < 1 || scanThreads > MAX_SCAN_THREADS)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--scan-threads must be between 1 and " + MAX_SCAN_THREADS + ", not " + scanThreads);
        }
        follow.events(S3Address.matches(source));
        if (follow.follow && (write.dryRun || write.json || write.rejects != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--follow cannot be combined with --dry-run, --json or --rejects");
        } else if (follow.follow && where.address() == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--follow requires a running server; run nokv server in another terminal, and repeat this command");
        }
        if (S3Address.matches(source)) {
            return importBucket();
        }
        if (s3.given() || write.rejects != null) {
            throw new CommandFailure(ExitCode.USAGE, "--rejects and the S3 options require an s3:// source");
        }
        if (metadata || tags) {
            throw new CommandFailure(ExitCode.USAGE, "--metadata and --tags require an s3:// source");
        }
        boolean dryRun = write.dryRun;
        boolean embedded = where.address() == null;
        requireDirectory(source);
        try (OpenNamespace open = where.openForImport(dryRun)) {
            if (samePath) {
                requireNoSymlink(open.namespace(), mount == null ? where.config().mount() : mount, path);
            }
            ImportOptions options = new ImportOptions(
                    locations || follow.follow || samePath ? absolute(source) : NativePath.bytes(source),
                    mount == null ? where.config().mount() : mount, NamespacePath.bytes(path), oneFileSystem,
                    subtrees.exclusions(source,
                            where.namesServer() || where.choice().url() != null ? null : where.dataDirectory(),
                            warning -> terminal.warn(WarningCode.EXCLUSION, warning)),
                    limits.batch(), limits.inFlight(),
                    limits.delete(), dryRun, xattrs, locations,
                    Objects.requireNonNullElse(scanThreads, ImportOptions.DEFAULT_SCAN_THREADS),
                    subtrees.forgottenMounts(source));
            if (follow.follow) {
                return new FollowRun(terminal, follow, write, open.namespace(), options.mount(), path)
                        .ofDirectory(options, source);
            }
            ImportReport report = run(terminal,
                    new TreeImport(open.forLoading(), options, write.scratch()).withMirror(limits.mirrors()), options);
            long databaseBytes = embedded ? DataDirectory.bytes(where.dataDirectory()) : -1;
            if (write.json) {
                ImportSummary.table(report, databaseBytes).print(terminal.out(), true);
            } else {
                if (dryRun) {
                    String target = path.endsWith("/") ? path : path + "/";
                    report.deletions().forEach(deleted -> terminal.out()
                            .println(ControlCharacters.escape("would delete " + target + deleted)));
                    terminal.out().println("Nothing was changed (--dry-run). What would be done:");
                }
                ImportSummary.print(terminal, report, path, databaseBytes);
                if (terminal.outputIsTerminal() && !dryRun && report.created() > 0 && report.unchanged() == 0) {
                    terminal.out().println("Next: query the table files with nokv sql, or "
                            + (embedded ? "run nokv server and open its" : "open the server's") + " console.");
                }
            }
            return report.complete() ? ExitCode.OK : ExitCode.FAILED;
        } catch (PosixException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }

    /** Returns the source without "..", which no location may have. Later symlinks stay, because they can be redirected. */
    public static byte[] absolute(String source) {
        String absolute = NativePath.absolute(source);
        int last = (absolute + "/").lastIndexOf("/../");
        int end = last + "/..".length();
        return last < 0
                ? NativePath.bytes(absolute)
                : Bytes.concat(realPath(absolute.substring(0, end)), NativePath.bytes(absolute.substring(end)));
    }

    /** Returns the target directory of {@code --same-path}, in the form that {@code --path} takes. */
    public static String ownPath(String source) {
        if (S3Address.matches(source)) {
            S3Address bucket = S3Address.parse(source);
            return NameEscapes
                    .escape(("/" + bucket.bucket() + "/" + bucket.key()).replaceFirst("/$", "").getBytes(UTF_8));
        }
        String address = ScanRecord.addressOf(absolute(source));
        return address.substring("file://".length()).replaceFirst("(?<=.)/$", "");
    }

    /** Rejects a target of {@code --same-path} that leads through a symlink in the mount, because the files would be stored under another path. */
    public static void requireNoSymlink(Namespace namespace, String mount, String target) {
        for (String at = target; at.length() > 1; at = at.substring(0, at.lastIndexOf('/'))) {
            if (isSymlink(namespace, mount, at)) {
                throw new CommandFailure(ExitCode.FAILED, "cannot import " + target + " at its own path, because " + at
                        + " is a symlink in the index; import the directory that realpath prints, or the parent of the symlink");
            }
        }
    }

    private static boolean isSymlink(Namespace namespace, String mount, String path) {
        try {
            return namespace.lookupPath(mount, NamespacePath.bytes(path), false, 0).attributes()
                    .type() == FileType.SYMLINK;
        } catch (NamespaceException e) {
            // The import creates a missing directory, and the user may have no rights on its ancestors.
            return switch (e.reason()) {
                case NOT_FOUND, MOUNT_NOT_FOUND, PERMISSION_DENIED, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS -> false;
                default -> throw e;
            };
        }
    }

    static byte[] realPath(String directory) {
        try {
            return NativePath.bytes(Path.of(directory).toRealPath().toString());
        } catch (IOException | InvalidPathException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot resolve the directory " + directory + ": " + e);
        }
    }

    private int importBucket() {
        if (oneFileSystem || xattrs || subtrees.given()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--forget-mount, --exclude-pattern, -x, -X and --exclude can be used only with a directory, not with a bucket");
        }
        S3Address bucket = S3Address.parse(source);
        try (OpenNamespace open = where.openForImport(write.dryRun); S3Arguments _ = s3) {
            String into = mount == null ? where.config().mount() : mount;
            ObjectEntries objects = new ObjectEntries(s3.connection(terminal).listing(), bucket, metadata, tags,
                    Objects.requireNonNullElse(scanThreads, ObjectEntries.DEFAULT_LIST_REQUESTS),
                    notice -> StatusLine.print(terminal, notice));
            return follow.follow
                    ? new FollowRun(terminal, follow, write, open.namespace(), into, path).ofBucket(objects, s3)
                    : new BucketImportRun(terminal, write).run(objects, open.forLoading(), into, path);
        }
    }

    /** Before a database is opened or made for nothing. */
    public static void requireDirectory(String source) {
        try (Posix posix = Posix.open()) {
            posix.openDirectory(NativePath.bytes(source), true).close();
        } catch (PosixException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }

    /** With progress on the error stream. */
    public static ImportReport run(Terminal terminal, Namespace namespace, ImportOptions options) {
        return run(terminal, new TreeImport(namespace, options), options);
    }

    private static ImportReport run(Terminal terminal, TreeImport work, ImportOptions options) {
        try (ImportProgress _ = new ImportProgress(terminal, work, options.source())) {
            return work.run();
        }
    }

}
