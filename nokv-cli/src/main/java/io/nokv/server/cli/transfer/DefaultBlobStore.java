package io.nokv.server.cli.transfer;

import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The blob store that a push gives a local database. It is beside the data directory, because a restore replaces that directory and needs the blobs. */
final class DefaultBlobStore {
    private DefaultBlobStore() {}

    static Path beside(Path data) {
        return data.resolveSibling(data.getFileName() + "-blobs");
    }

    /** Creates the store of a mount that has none, and returns its directory. */
    static Path create(Namespace namespace, String mount, Path data) throws IOException {
        if (hasBlobs(namespace, mount)) {
            throw new IOException("mount " + mount
                    + " has blobs, but does not record their store; set it with nokv mount set-storage");
        }
        Mount described = namespace.mount(mount);
        DirectoryStore store = new DirectoryStore(beside(data).resolve(mount + "-" + described.registeredAtMillis()));
        store.create();
        store.makePrivate();
        store.claim(namespace.contents().ownership(mount).owner(), false);
        namespace.contents().setStorage(mount, described.storage().withBlobStore(store.root().toString()));
        return store.root();
    }

    /** Returns whether a client has written blobs to a directory of its own choice. Another store would make them unreadable. */
    private static boolean hasBlobs(Namespace namespace, String mount) {
        Deque<Long> directories = new ArrayDeque<>(List.of(Namespace.ROOT_INODE));
        while (!directories.isEmpty()) {
            long directory = directories.pop();
            FileName after = null;
            do {
                ContentDirPage page = namespace.contents().readDirPlus(mount, directory, after, Namespace.MAX_PAGE, 0);
                if (page.contents().stream().anyMatch(file -> file != null && !file.content().extents().isEmpty())) {
                    return true;
                }
                page.page().entries().stream().filter(entry -> entry.attributes().isDirectory())
                        .forEach(entry -> directories.push(entry.inode()));
                after = page.page().next();
            } while (after != null);
        }
        return false;
    }
}
