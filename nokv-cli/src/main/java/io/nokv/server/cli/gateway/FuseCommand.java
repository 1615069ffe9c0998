package io.nokv.server.cli.gateway;

import io.nokv.content.DiskCache;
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
    /** The variable with which the helper of mount(8) makes the process a daemon once it has mounted. */
    private static final String DETACH = "NOKV_FUSE_DETACH";

    @Parameters(paramLabel = "DIR", description = "The existing local directory on which the file system appears.")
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
        FuseMount.detachIfAbandoned(mountPoint);
        if (!Files.isDirectory(mountPoint)) {
            throw new IOException(
                    "cannot mount on " + mountPoint + ": it is not a directory; create it, or run umount on it "
                            + "if an earlier nokv fuse was killed");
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
                FuseMount fuse = snapshot == null
                        ? FuseMount.mount(backend.server(), backend.retries()::stop, backend.mount(), root(backend),
                                backend.contents().cachingIn(cache), mountPoint,
                                new FuseMount.Options(Duration.ofMillis(nameCacheMillis), readOnly, backend.metrics(),
                                        !noLeases))
                        : FuseMount.mount(backend.server(), backend.retries()::stop, backend.snapshot(path, snapshot),
                                backend.contents().cachingIn(cache), mountPoint, backend.metrics())) {
            if (System.getenv(DETACH) != null) {
                FuseMount.leaveSession();
            }
            ready("mounted on " + mountPoint + (fuse.isReadOnly() ? " (read-only)" : ""), fuse::close);
            fuse.awaitUnmount();
        }
    }

    private long root(Backend backend) {
        try {
            Entry found = NamespacePath.find(backend.server(), backend.mount(), path);
            if (!found.attributes().isDirectory()) {
                throw new CommandFailure(ExitCode.FAILED, "cannot mount " + path + ": it is not a directory");
            }
            return found.inode();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            throw new CommandFailure(ExitCode.FAILED,
                    "the user sees no directory " + path + " in mount " + backend.mount() + remedy(backend.mount()));
        }
    }

    /** Returns the end of the error for a missing or hidden directory. Only SQL lists a user's grants. */
    private String remedy(String mount) {
        String general = "; name one on which the user has a privilege with --path";
        List<String> paths;
        try (Connection connection = connectForSql(mount)) {
            paths = GrantedPaths.of(connection, mount);
        } catch (SQLException | CommandFailure e) {
            return general + " (cannot list those directories: " + e.getMessage() + ")";
        }
        return paths.isEmpty()
                ? general
                : "; mount a directory on which the user has a privilege:" + GrantedPaths
                        .commands(Objects.requireNonNull(spec).root().commandLine().getParseResult().originalArgs(),
                                paths);
    }
}
