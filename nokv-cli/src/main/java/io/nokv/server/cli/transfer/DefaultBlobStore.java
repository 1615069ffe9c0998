package io.nokv.server.cli.transfer;

import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.ContentSearch;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.nio.file.Path;

/** The blob store that a push gives a local database. It is beside the data directory, because a restore replaces that directory and needs the blobs. */
final class DefaultBlobStore {
    private DefaultBlobStore() {}

    static Path beside(Path data) {
        return data.resolveSibling(data.getFileName() + "-blobs");
    }

    /** Creates the store of a mount that has none, and returns its directory. */
    static Path create(Namespace namespace, String mount, Path data) throws IOException {
        // A client may have written blobs to a directory of its own choice. Another store would make them unreadable.
        if (ContentSearch.find(namespace.contents(), mount, Namespace.ROOT_INODE, 0,
                content -> !content.extents().isEmpty(), Long.MAX_VALUE) != null) {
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

}
