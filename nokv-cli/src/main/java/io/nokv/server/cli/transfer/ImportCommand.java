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
import io.nokv.load.directory.LocalOrigin;
import io.nokv.load.directory.TreeImport;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.DefaultTarget;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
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
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
        "Run the command again to update the namespace or to resume after a crash. It then deletes "
                + "the entries of files that are gone or excluded. Exits with 1 if part of the "
                + "source could not be read."}, footer = {"",
                        "Example: nokv import /usr /opt",
                        "         nokv import /data/sets --path /datasets --addr 127.0.0.1:8090",
                        "         nokv import s3://photos/2026 --path /photos",
                        "         nokv import /data/sets --path /live --follow --addr 127.0.0.1:8090"})
public final class ImportCommand implements Callable<Integer> {
    private static final int MAX_SCAN_THREADS = 256;

    private final Terminal terminal;

    @Parameters(paramLabel = "SRC", arity = "1..*", description = "A source directory, or s3://BUCKET/PREFIX. Several sources are imported one after the other, each into its default target.")
    private List<String> sources;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The target mount, which is created if necessary. Default: the configured mount, or "
            + "\"default\".")
    private String mount;

    @Option(names = "--path", paramLabel = "P", description = "The target directory in the mount. Default: the directory that the source has already, or else its own path without symlinks.")
    private String path;

    @Option(names = "--same-path", description = "Imports a directory under its own absolute path, and s3://BUCKET/PREFIX under /BUCKET/PREFIX, instead of --path.")
    private boolean samePath;

    @Option(names = "--no-delete", description = "Keeps the entries of files that are gone or excluded, so that the index accumulates.")
    private boolean accumulates;

    @Option(names = "--host", paramLabel = "NAME", description = "The name under which the machine of a directory, or the endpoint of a bucket, is recorded. "
            + "Pass the same name wherever the same storage is read. Default: the host name, or the endpoint.")
    private String host;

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
        LoadOptions limits = loadOptions();
        validate();
        try (OpenNamespace open = where.openForImport(write.dryRun); S3Arguments _ = s3) {
            String into = mount == null ? where.config().mount() : mount;
            int code = ExitCode.OK;
            for (String source : sources) {
                code = Math.max(code, S3Address.matches(source)
                        ? importBucket(open, into, source, limits)
                        : importDirectory(open, into, samePath ? NativePath.logical(source) : source, limits));
            }
            return code;
        } catch (PosixException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }

    private LoadOptions loadOptions() {
        LoadOptions given = write.options(true);
        if (accumulates && (given.delete() || follow.follow)) {
            throw new CommandFailure(ExitCode.USAGE, "--no-delete cannot be combined with "
                    + Objects.requireNonNullElse(write.deletingOption(), "--follow"));
        }
        return given.delete() || accumulates
                ? given
                : new LoadOptions(true, true, given.dryRun(), given.batch(), given.inFlight())
                        .withReach(LoadOptions.Reach.OWN);
    }

    private void validate() {
        if (samePath && path != null) {
            throw new CommandFailure(ExitCode.USAGE, "--same-path cannot be combined with --path");
        } else if (sources.size() > 1 && (path != null || follow.follow || write.rejects != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--path, --follow and --rejects take only one source, not "
                    + sources.size() + "; run the command for each source");
        } else if (host != null && !host.matches("[\\w.:@\\[\\]-]{1,255}")) {
            throw new CommandFailure(ExitCode.USAGE, "--host must be a name such as files1.example, not " + host);
        } else if (scanThreads != null && (scanThreads < 1 || scanThreads > MAX_SCAN_THREADS)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--scan-threads must be between 1 and " + MAX_SCAN_THREADS + ", not " + scanThreads);
        }
        follow.events(S3Address.matches(sources.getFirst()));
        if (follow.follow && (write.dryRun || write.json || write.rejects != null)) {
            throw new CommandFailure(ExitCode.USAGE, "--follow cannot be combined with --dry-run, --json or --rejects");
        } else if (follow.follow && where.address() == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--follow requires a running server; run nokv server in another terminal, and repeat this command");
        }
        sources.forEach(this::validate);
    }

    private void validate(String source) {
        if (S3Address.matches(source)) {
            if (oneFileSystem || xattrs || subtrees.given()) {
                throw new CommandFailure(ExitCode.USAGE,
                        "--forget-mount, --exclude-pattern, -x, -X and --exclude can be used only with a directory, not with a bucket");
            }
            S3Address.parse(source);
        } else if (s3.given() || write.rejects != null) {
            throw new CommandFailure(ExitCode.USAGE, "--rejects and the S3 options require an s3:// source");
        } else if (metadata || tags) {
            throw new CommandFailure(ExitCode.USAGE, "--metadata and --tags require an s3:// source");
        } else {
            requireDirectory(source);
        }
    }

    private int importDirectory(OpenNamespace open, String into, String source, LoadOptions limits) {
        boolean embedded = where.address() == null;
        String machine = Objects.requireNonNullElseGet(host, ScanOrigin::hostName);
        String target = path != null ? path : defaultTarget(open.forLoading(), into, source, samePath, machine);
        ImportOptions options = new ImportOptions(
                locations || follow.follow || samePath ? absolute(source) : NativePath.bytes(source), into,
                NamespacePath.bytes(target), oneFileSystem,
                subtrees.exclusions(source,
                        where.namesServer() || where.choice().url() != null ? null : where.dataDirectory(),
                        warning -> terminal.warn(WarningCode.EXCLUSION, warning)),
                limits.batch(), limits.inFlight(), limits.delete(), limits.dryRun(), xattrs, locations,
                Objects.requireNonNullElse(scanThreads, ImportOptions.DEFAULT_SCAN_THREADS),
                subtrees.forgottenMounts(source));
        if (follow.follow) {
            return new FollowRun(terminal, follow, write, limits, open.namespace(), into, target).ofDirectory(options,
                    source, machine);
        }
        ImportReport report = run(terminal,
                new TreeImport(open.forLoading(), options, write.scratch()).withReach(limits.reach()).withHost(machine),
                options);
        long databaseBytes = embedded ? DataDirectory.bytes(where.dataDirectory()) : -1;
        if (write.json) {
            ImportSummary.table(report, databaseBytes).print(terminal.out(), true);
        } else {
            if (limits.dryRun()) {
                String prefix = target.endsWith("/") ? target : target + "/";
                report.deletions().forEach(deleted -> terminal.out()
                        .println(ControlCharacters.escape("would delete " + prefix + deleted)));
                terminal.out().println("Nothing was changed (--dry-run). What would be done:");
            }
            ImportSummary.print(terminal, report, target, databaseBytes);
            if (terminal.outputIsTerminal() && !limits.dryRun() && report.created() > 0 && report.unchanged() == 0
                    && sources.size() == 1) {
                terminal.out().println("Next: query the table files with nokv sql, or "
                        + (embedded ? "run nokv server and open its" : "open the server's") + " console.");
            }
        }
        return report.complete() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Returns the target of a directory without {@code --path}, in the form that this option takes. */
    public static String defaultTarget(Namespace namespace, String mount, String source, boolean samePath,
            String host) {
        String own = ownPath(ScanOrigin.addressOf(samePath ? absolute(source) : realPath(source)));
        String target = samePath
                ? own
                : new DefaultTarget(namespace, mount, LocalOrigin.of(NativePath.bytes(source), host, Posix::open))
                        .find(own);
        requireNoSymlink(namespace, mount, target);
        return target;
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

    /** Returns the path that an address of a directory or a bucket names. */
    private static String ownPath(String address) {
        return address.replaceFirst("^file://|^s3:/", "").replaceFirst("(?<=.)/$", "");
    }

    /** Rejects a target that leads through a symlink in the mount, because the files would be stored under another path. */
    private static void requireNoSymlink(Namespace namespace, String mount, String target) {
        for (String at = target; at.length() > 1; at = at.substring(0, at.lastIndexOf('/'))) {
            if (isSymlink(namespace, mount, at)) {
                throw new CommandFailure(ExitCode.FAILED, "cannot import into " + target + ", because " + at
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

    private int importBucket(OpenNamespace open, String into, String source, LoadOptions limits) {
        ObjectEntries objects = new ObjectEntries(s3.connection(terminal).listing(), S3Address.parse(source), metadata,
                tags, Objects.requireNonNullElse(scanThreads, ObjectEntries.DEFAULT_LIST_REQUESTS),
                notice -> StatusLine.print(terminal, notice));
        ScanOrigin origin = ScanOrigin.ofBucket(objects.source().toString(),
                Objects.requireNonNullElseGet(host, s3::endpointName));
        String own = NameEscapes.escape(ownPath(origin.address()).getBytes(UTF_8));
        String target = path != null
                ? path
                : samePath ? own : new DefaultTarget(open.forLoading(), into, origin).find(own);
        return follow.follow
                ? new FollowRun(terminal, follow, write, limits, open.namespace(), into, target).ofBucket(objects,
                        origin, s3)
                : new BucketImportRun(terminal, write, limits).run(objects, origin, open.forLoading(), into, target);
    }

    /** Before a database is opened or made for nothing. */
    public static void requireDirectory(String source) {
        try (Posix posix = Posix.open()) {
            posix.openDirectory(NativePath.bytes(source), true).close();
        } catch (PosixException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        }
    }

    /** Imports a directory with the default options, and shows the progress on the error stream. */
    public static ImportReport run(Terminal terminal, Namespace namespace, String mount, String source, String target,
            @Nullable Path dataDirectory) {
        ImportOptions options = new ImportOptions(absolute(source), mount, NamespacePath.bytes(target), false,
                new SubtreeArguments().exclusions(source, dataDirectory, _ -> {}), LoadOptions.DEFAULTS.batch(),
                LoadOptions.DEFAULTS.inFlight()).withDelete(true);
        return run(terminal, new TreeImport(namespace, options).withReach(LoadOptions.Reach.OWN), options);
    }

    private static ImportReport run(Terminal terminal, TreeImport work, ImportOptions options) {
        try (ImportProgress _ = new ImportProgress(terminal, work, options.source())) {
            return work.run();
        }
    }
}
