package io.nokv.server.testing;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** An S3 gateway in the test's JVM, on loopback, with fixed access keys that belong to no user. */
public final class LocalS3Gateway implements AutoCloseable {
    private final S3Server server;
    private final MountContents contents;

    private LocalS3Gateway(S3Server server, MountContents contents) {
        this.server = server;
        this.contents = contents;
    }

    /**
     * Starts a gateway on a free port. The mount loses its own blob store, so it must not have any blobs there.
     *
     * @param directory the blob directory, which other gateways of the mount share
     * @param secrets the secret of each access key; empty if requests need no signature
     */
    public static LocalS3Gateway start(Namespace namespace, String mount, Path directory, Map<String, String> secrets)
            throws IOException {
        MountStorage storage = namespace.mount(mount).storage();
        if (!storage.blobStore().isEmpty()) {
            namespace.contents().setStorage(mount, storage.withBlobStore(""));
        }
        MountContents contents = MountContents.open(namespace, mount,
                ContentOptions.DEFAULT.withBlobDirectory(directory));
        try {
            contents.startCollecting();
            return new LocalS3Gateway(S3Server.start(namespace, mount, contents,
                    S3ServerOptions.onLoopback(0, secrets.isEmpty() ? null : Map.copyOf(secrets)::get)), contents);
        } catch (IOException | RuntimeException e) {
            contents.close();
            throw e;
        }
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
        contents.close();
    }
}
