package io.nokv.examples.fuse;

import io.nokv.examples.blob.BlobStore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.AsynchronousCommits;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Mounts a namespace as a file system: see README.md beside this file. */
public final class Fuse implements AutoCloseable {
    /** The interval at which the writes to files that stay open are committed. */
    private static final Duration WRITE_BACK = Duration.ofSeconds(30);

    private final KernelMount kernel;
    /** The parts, in the order in which they are closed. */
    private final Deque<Runnable> parts;

    private Fuse(KernelMount kernel, Deque<Runnable> parts) {
        this.kernel = kernel;
        this.parts = parts;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 2 || arguments.length > 4) {
            System.err.println("arguments: MOUNT-POINT CONTENTS-DIRECTORY [HOST:PORT [MOUNT]]");
            System.exit(2);
        }
        String server = arguments.length > 2 ? arguments[2] : "127.0.0.1:8090";
        String mount = arguments.length > 3 ? arguments[3] : "default";
        int colon = server.lastIndexOf(':');
        // Programs wait for a server that restarts, and see an error only when that takes a minute.
        NamespaceClientOptions options = NamespaceClientOptions
                .of(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1)))
                .withDeadline(Duration.ofMinutes(1));
        try (NamespaceClient client = NamespaceClient.connect(options);
                Fuse fuse = mount(client, mount, Path.of(arguments[0]), Path.of(arguments[1]))) {
            Runtime.getRuntime().addShutdownHook(new Thread(fuse::close));
            System.out.println("mounted on " + arguments[0] + "; Ctrl-C or umount ends it");
            fuse.kernel.awaitEnd();
        }
    }

    /** Mounts {@code mount} on an existing directory, with the bytes of its files in the blob directory {@code contents}. */
    static Fuse mount(Namespace server, String mount, Path directory, Path contents) throws IOException {
        Namespace namespace = AsynchronousCommits.of(server);
        Deque<Runnable> parts = new ArrayDeque<>();
        try {
            BlobStore blobs = BlobStore.open(server, mount, contents);
            parts.push(blobs::close);
            blobs.start();
            MountSession session = new MountSession(namespace, mount);
            parts.push(session::close);
            Inodes inodes = new Inodes(namespace, mount);
            Syncs syncs = new Syncs(namespace, mount);
            KernelMount kernel = KernelMount.on(directory, "nokv:" + mount);
            try {
                KernelCache cache = new KernelCache(kernel);
                FileData data = new FileData(namespace, mount, blobs, inodes, cache, syncs);
                OpenFiles files = new OpenFiles(mount, inodes, session, data, syncs);
                FileLocks locks = new FileLocks(namespace, mount, inodes, files, data, kernel, cache);
                parts.push(CacheWatch.start(namespace, mount, inodes, cache, kernel, syncs)::close);
                parts.push(() -> inodes.open().forEach(data::flush));
                blobs.repeat("write back the open files", WRITE_BACK, files::writeBack);
                kernel.serve(new NamespaceFiles(namespace, mount, blobs, inodes, syncs,
                        new FileRequests(inodes, files, data, locks, kernel, cache), data));
            } finally {
                parts.push(kernel::close);
            }
            return new Fuse(kernel, parts);
        } catch (IOException | RuntimeException e) {
            parts.forEach(Runnable::run);
            throw e;
        }
    }

    @Override
    public synchronized void close() {
        while (!parts.isEmpty()) {
            parts.pop().run();
        }
    }
}
