package io.nokv.server.database;

import io.nokv.content.DirectoryProof;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.ContentSearch;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.config.NewMountsSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The blob stores that NoKV creates for mounts. Each is named after its mount's owner mark. */
public final class BlobDirectories {
    static final String SUFFIX = DirectoryProof.PROJECT_SUFFIX;

    private BlobDirectories() {}

    /** Returns the directory of a local database's stores. It is beside the data directory, because a restore replaces that one and needs the blobs. */
    public static Path beside(Path data) {
        return data.resolveSibling(data.getFileName() + SUFFIX);
    }

    /**
     * Creates a mount's store, and returns its address, or an empty string if the database has no such place. A bucket is marked by its first writer.
     *
     * @param data the data directory of a single server, or null
     * @param place see {@link NewMountsSection#blobStores}
     */
    public static String create(@Nullable Path data, String place, String owner) {
        if (place.startsWith("s3://")) {
            return place.replaceFirst("/*$", "/") + owner;
        }
        if (place.equals(NewMountsSection.LOCAL)) {
            return data == null ? "" : createDirectory(beside(realPath(data)), owner, true);
        }
        if (!place.isEmpty() && !Files.isDirectory(Path.of(place))) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot create a blob store in " + place
                    + ": it is not a directory on the server; create it, or mount its volume");
        }
        return place.isEmpty() ? "" : createDirectory(Path.of(place), owner, false);
    }

    /** Returns whether a store is one of those beside a data directory. */
    public static boolean isBeside(Path data, Path store) {
        return Files.isDirectory(data) && store.startsWith(beside(realPath(data)));
    }

    /** Returns the path of a store beside an existing data directory. */
    public static Path localStore(Path data, String owner) {
        if (!owner.matches("\\w[\\w.-]*")) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the owner " + owner + " of blobs names no directory");
        }
        return beside(realPath(data)).resolve(owner);
    }

    /** Resolves symlinks, which can later lead to a copy of the database and its store. */
    private static Path realPath(Path data) {
        try {
            return data.toRealPath();
        } catch (IOException e) {
            throw new NamespaceException(Reason.IO_ERROR, "cannot resolve the data directory " + data + ": " + e);
        }
    }

    private static String createDirectory(Path parent, String owner, boolean isPrivate) {
        DirectoryStore store = new DirectoryStore(parent.resolve(owner));
        try {
            store.create();
            if (isPrivate) {
                store.makePrivate();
            } else {
                store.restrict();
            }
            store.claim(owner, false);
            return store.root().toString();
        } catch (IOException e) {
            throw new NamespaceException(Reason.IO_ERROR, "cannot create the blob store " + store + ": " + e
                    + "; give this user the directory " + parent + ", or set newMounts.blobStores");
        }
    }

    /** Returns whether a mount has blobs in a directory that a client chose. Giving it a store would make them unreadable. */
    public static boolean hasUnrecordedBlobs(Namespace namespace, String mount) {
        return ContentSearch.find(namespace.contents(), mount, Namespace.ROOT_INODE, 0,
                content -> !content.extents().isEmpty(), Long.MAX_VALUE) != null;
    }

    /** Returns whether a store has the path that it gets beside a data directory. */
    public static boolean isLocal(String store, String owner) {
        return DirectoryProof.isOfProject(store, owner);
    }
}
