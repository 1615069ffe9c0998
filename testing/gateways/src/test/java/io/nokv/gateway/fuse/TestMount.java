package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.ServedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The mount "default" as a file system in this process. */
record TestMount(FuseMount fuse, MountContents contents) implements AutoCloseable {
    /** Skips the test where nothing can be mounted. */
    static void assumeMountable() {
        assumeTrue(Files.isWritable(Path.of("/dev/fuse")), "this machine has no /dev/fuse that may be used");
        assumeTrue(Linux.call("geteuid") == 0, "only root may give files away and mount for everybody");
    }

    static TestMount on(Path mountPoint, Namespace client, Path blobDirectory) throws IOException {
        return on(mountPoint, client, blobDirectory, Duration.ofMinutes(1));
    }

    static TestMount on(Path mountPoint, Namespace client, Path blobDirectory, Duration timeout) throws IOException {
        return on(mountPoint, client, Namespace.ROOT_INODE, blobDirectory, timeout);
    }

    static TestMount on(Path mountPoint, Namespace client, long root, Path blobDirectory, Duration timeout)
            throws IOException {
        return on(mountPoint, client, root, blobDirectory, timeout, Duration.ZERO, System::nanoTime);
    }

    static TestMount on(Path mountPoint, Namespace client, long root, Path blobDirectory, Duration timeout,
            Duration nameCache, LongSupplier clockNanos) throws IOException {
        return on(mountPoint, client, root, blobDirectory, timeout,
                new FuseMount.Options(nameCache, false, GatewayMetrics.NONE), clockNanos, Protocol.ALL_FEATURES);
    }

    /** Mounts the root as a kernel would that offers only some flags of INIT. */
    static TestMount on(Path mountPoint, Namespace client, FuseMount.Options options, int features) throws IOException {
        return on(mountPoint, client, Namespace.ROOT_INODE, null, Duration.ofMinutes(1), options, System::nanoTime,
                features);
    }

    static TestMount on(Path mountPoint, Namespace client, long root, Path blobDirectory, Duration timeout,
            FuseMount.Options options, LongSupplier clockNanos, int features) throws IOException {
        assumeMountable();
        RetryPolicy retries = RetryPolicy.persistent(timeout);
        Namespace server = client instanceof NamespaceClient remote ? remote.withRetries(retries) : client;
        // The directory serves only a mount that has no blob store.
        boolean hasStore = !server.mount(MountedNamespace.MOUNT).storage().blobStore().isEmpty();
        MountContents contents = MountContents.open(server, MountedNamespace.MOUNT,
                ContentOptions.DEFAULT.withBlobDirectory(hasStore ? null : blobDirectory));
        return of(contents, () -> FuseMount.mount(server, retries::stop, MountedNamespace.MOUNT, root, null, contents,
                Files.createDirectories(mountPoint), options, environment(clockNanos, features)));
    }

    /** Returns an environment that does not commit growing files early, so that a slow test still decides when its writes are committed. */
    static FuseMount.Environment environment(LongSupplier clockNanos, int features) {
        return new FuseMount.Environment(clockNanos, features, Duration.ofHours(1), ShownOwners::ofThisProcess);
    }

    static TestMount of(Path mountPoint, Namespace client, ServedSnapshot snapshot) throws IOException {
        MountContents contents = MountContents.open(client, snapshot.mount(), ContentOptions.DEFAULT);
        return of(contents, () -> FuseMount.mount(client, () -> {}, snapshot, contents, mountPoint));
    }

    interface Mounting {
        FuseMount mount() throws IOException;
    }

    static TestMount of(MountContents contents, Mounting mounting) throws IOException {
        try {
            return new TestMount(mounting.mount(), contents);
        } catch (IOException e) {
            contents.close();
            assumeFalse(e.getMessage().endsWith(": errno 1"), () -> "root may not mount here: " + e.getMessage());
            throw e;
        }
    }

    @Override
    public void close() {
        fuse.close();
        contents.close();
    }
}
