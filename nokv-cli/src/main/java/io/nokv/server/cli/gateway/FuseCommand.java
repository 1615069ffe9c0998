package io.nokv.server.cli.gateway;

import io.nokv.content.DiskCache;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.fuse.FuseMount;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sql.api.Backend;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv fuse}. */
@Command(name = "fuse", sortOptions = false, description = {"Makes a mount available as a Linux file system.",
        "Runs until the file system is unmounted or the process is stopped."}, footer = {"",
                "Example: nokv fuse /mnt/nokv --addr 127.0.0.1:8090 --mount datasets"})
public final class FuseCommand extends GatewayCommand {
    /** The variable with which the launcher tells the process that it has started for {@code --background}. */
    private static final String DETACH = "NOKV_FUSE_DETACH";
    /** The variable with which the launcher tells the process to end with its input, for {@code --run}. */
    private static final String JOB = "NOKV_FUSE_JOB";

    @Parameters(paramLabel = "DIR", description = "The existing local directory on which the file system appears, or /dev/fd/N for a descriptor that another program has mounted.")
    private Path mountPoint = Path.of("");

    @Option(names = "--path", paramLabel = "PATH", description = "The directory of the mount that becomes the root of the file system. Default: /.")
    private String path = "/";

    @Option(names = "--snapshot", paramLabel = "SNAPSHOT", description = "Mounts the directory read-only as it is in the snapshot with this label or version. The gateway then deletes no "
            + "released blobs.")
    private @Nullable String snapshot;

    @Option(names = "--name-cache", paramLabel = "TIME", converter = Millis.class, description = "How long the kernel may use a name without looking it up again. "
            + "Use it only if no other client renames or removes files, because a call can then act on the file that had the name before. Default: 0s.")
    private long nameCacheMillis;

    @Option(names = "--no-leases", description = "Leases no directories, so that each name of each path is looked up on the server. This mount then never delays the changes of other clients.")
    private boolean noLeases;

    @Option(names = "--read-only", description = "Rejects all changes through this file system. Locks are then local, and the gateway deletes no released blobs.")
    private boolean readOnly;

    @Option(names = "--background", description = "Returns when the file system is usable, and leaves its process running. Fails with the cause if nothing was mounted.")
    private boolean background;

    @Option(names = "--run", arity = "1..*", paramLabel = "COMMAND", description = "Runs a program with all following arguments, and unmounts when it has ended. "
            + "No signal ends the mount earlier. The exit code is the program's.")
    private List<String> program = List.of();

    @Option(names = "--log", paramLabel = "FILE", description = "The file to which a mount in the background appends its log. Default: syslog, with the tag nokv-fuse.")
    private @Nullable Path log;

    @Option(names = {"-f",
            "--foreground"}, description = "Stays in the foreground, which is the default. Programs that start a file system can pass this option.")
    private boolean foreground;

    @Option(names = "--allow-other", description = "Lets other local users in, as root's file system always does. It needs user_allow_other in /etc/fuse.conf.")
    private boolean allowOther;

    @Mixin
    private CacheOptions cacheOptions = new CacheOptions();

    @Spec
    private @Nullable CommandSpec spec;

    public FuseCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    void validate() throws IOException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IOException("nokv fuse works only on Linux");
        }
        if (snapshot != null && nameCacheMillis != 0) {
            throw new IOException("--name-cache cannot be combined with --snapshot, whose names are always cached");
        }
        if (!program.isEmpty()) {
            throw new IOException("--run needs the launcher, and a space before the program");
        } else if (background && isJob()) {
            throw new IOException("--background cannot be combined with --run");
        } else if (background && foreground) {
            throw new IOException("--background cannot be combined with --foreground");
        } else if (background && System.getenv(DETACH) == null) {
            throw new IOException("--background needs the launcher; run the nokv script instead of java");
        } else if (log != null && !background) {
            throw new IOException("--log needs --background; in the foreground, redirect the standard error");
        }
        if (FuseMount.isMountedDescriptor(mountPoint)) {
            if (allowOther) {
                throw new IOException("--allow-other cannot be combined with " + mountPoint
                        + "; the program that mounts the descriptor sets that option");
            }
            cacheOptions.validate(mountPoint);
            return;
        }
        FuseMount.detachIfAbandoned(mountPoint);
        if (!Files.isDirectory(mountPoint)) {
            throw new IOException(
                    "cannot mount on " + mountPoint + ": it is not a directory; create it, or run umount on it "
                            + "if an earlier nokv fuse was killed");
        }
        // A repeated script would stack file systems, and its umount would end only the last.
        if ((background || isJob()) && FuseMount.isMountedOn(mountPoint)) {
            throw new IOException("a NoKV file system is already mounted on " + mountPoint
                    + "; unmount it first, or name another directory");
        }
        cacheOptions.validate(mountPoint);
    }

    @Override
    NamespaceClient connect(NamespaceClientOptions options) {
        return NamespaceClient.connectForSerialCalls(options);
    }

    @Override
    boolean writes() {
        return snapshot == null && !readOnly;
    }

    @Override
    void serve(Backend backend) throws IOException, InterruptedException {
        try (DiskCache cache = cacheOptions.open();
                FuseMount fuse = mount(backend, backend.contents().cachingIn(cache))) {
            if (background) {
                FuseMount.leaveSession();
            }
            ready("mounted on " + mountPoint + (fuse.isReadOnly() ? " (read-only)" : ""), fuse::close);
            if (isJob()) {
                Thread.ofPlatform().daemon().name("nokv-job").start(FuseCommand::exitAtEndOfInput);
            }
            fuse.awaitUnmount();
        }
    }

    private static boolean isJob() {
        return System.getenv(JOB) != null;
    }

    @SuppressWarnings("SystemExitOutsideMain") // The shutdown hook unmounts, with a time limit.
    private static void exitAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // The launcher is gone.
        }
        System.exit(ExitCode.OK);
    }

    private FuseMount mount(Backend backend, MountContents contents) throws IOException {
        Runnable stopRetries = backend.retries()::stop;
        if (snapshot != null) {
            return FuseMount.mount(backend.server(), stopRetries, backend.snapshot(path, snapshot), contents,
                    mountPoint, backend.metrics(), allowOther);
        }
        FuseMount.Options options = new FuseMount.Options(Duration.ofMillis(nameCacheMillis), readOnly,
                backend.metrics(), !noLeases, allowOther);
        Entry root = visibleRoot(backend);
        return root == null
                ? FuseMount.mount(backend.server(), stopRetries, backend.mount(), grants(backend.mount()), contents,
                        mountPoint, options)
                : FuseMount.mount(backend.server(), stopRetries, backend.mount(), root.inode(), contents, mountPoint,
                        options);
    }

    /** Returns the directory to mount, or null if it is missing or hidden. */
    private @Nullable Entry visibleRoot(Backend backend) {
        try {
            Entry found = NamespacePath.find(backend.server(), backend.mount(), path);
            if (!found.attributes().isDirectory()) {
                throw new CommandFailure(ExitCode.FAILED, "cannot mount " + path + ": it is not a directory");
            }
            return found;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the granted directories below a missing or hidden root, and fails if there are none. Only SQL lists a user's grants. */
    private FuseMount.Grants grants(String mount) {
        String problem = "the user sees no directory " + path + " in mount " + mount;
        String general = problem + "; name one on which the user has a privilege with --path";
        List<String> paths;
        try (Connection connection = connectForSql(mount)) {
            paths = GrantedPaths.of(connection, mount);
        } catch (SQLException | CommandFailure e) {
            throw new CommandFailure(ExitCode.FAILED,
                    general + " (cannot list those directories: " + e.getMessage() + ")");
        }
        FuseMount.Grants grants = GrantedPaths.below(path, paths);
        if (!grants.directories().isEmpty()) {
            return grants;
        }
        throw new CommandFailure(ExitCode.FAILED, paths.isEmpty()
                ? general
                : problem + "; mount a directory on which the user has a privilege:" + GrantedPaths
                        .commands(Objects.requireNonNull(spec).root().commandLine().getParseResult().originalArgs(),
                                paths));
    }
}
