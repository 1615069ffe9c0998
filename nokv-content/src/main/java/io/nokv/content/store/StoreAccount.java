package io.nokv.content.store;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The local user who owns a blob store to which root writes. That user could not write to a shard that belongs to root.
 *
 * @param isPrivate whether the store is closed to all other users
 */
record StoreAccount(int uid, boolean isPrivate) {
    private static final String UID = "unix:uid";
    private static final String MODE = "unix:mode";
    private static final int OPEN_TO_ALL = 0055;
    private static final Path PROCESS = Path.of("/proc/self");

    /** Returns the owner of a store, or null unless this process is root and the owner is another user. */
    static @Nullable StoreAccount of(Path store) throws IOException {
        boolean isRoot = Files.exists(PROCESS)
                ? Files.getAttribute(PROCESS, UID).equals(0)
                : "root".equals(System.getProperty("user.name"));
        if (!isRoot || !store.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return null;
        }
        int uid = (int) Files.getAttribute(store, UID);
        return uid == 0 ? null : new StoreAccount(uid, ((int) Files.getAttribute(store, MODE) & 0077) == 0);
    }

    /** Creates a shard for the user. An existing shard of root becomes the user's too, unless it hides its blobs. */
    void createShard(Path shard) throws IOException {
        if (!Files.isDirectory(shard)) {
            // Neither a concurrent writer nor a crash finds the shard with root as its owner.
            Path draft = Files.createDirectory(shard.resolveSibling("shard." + UUID.randomUUID()));
            try {
                give(draft);
                Files.move(draft, shard);
            } catch (FileSystemException e) {
                if (!Files.isDirectory(shard)) {
                    throw e;
                }
            } finally {
                Files.deleteIfExists(draft);
            }
        } else if (Files.getAttribute(shard, UID).equals(0)
                && ((int) Files.getAttribute(shard, MODE) & OPEN_TO_ALL) == OPEN_TO_ALL) {
            give(shard);
        }
    }

    /** Gives a new file to the owner of a private store. In a shared store, the writer's umask decides who can read it. */
    void adopt(Path file) throws IOException {
        if (isPrivate) {
            give(file);
        }
    }

    private void give(Path path) throws IOException {
        try {
            Files.setAttribute(path, UID, uid, LinkOption.NOFOLLOW_LINKS);
        } catch (FileSystemException e) {
            // Root has no such right on an NFS export with root_squash, and then writes like any other user.
            System.getLogger(StoreAccount.class.getName()).log(System.Logger.Level.DEBUG,
                    "cannot change the owner of " + path, e);
        }
    }
}
