package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.recovery.RestoreCompletion;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.blobs.OpenStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The adaptation of a data directory that was moved or copied. It runs at each opening, before any client is served.
 *
 * <p>Invariant: a copy releases no blob of a store that its original may use, and prunes none of its backups. After {@code cp -a a b}, a mount of {@code b} still records
 * {@code a/nokv-data-blobs/m-1}. If {@code b/nokv-data-blobs/m-1} has the mount's owner mark and its blobs, the mount switches to it. Otherwise it keeps the
 * recorded store, and its release queue is closed. The directory's new location is recorded last, so a crash repeats these steps.
 */
public final class Relocation {
    /** The inode number and the path that the directory had at its last opening. */
    private static final String FILE = "nokv.location";
    private static final System.Logger LOG = System.getLogger(Relocation.class.getName());
    private static final int BATCH = 1_000;

    private final NamespaceExecutor namespace;
    private final Path data;
    /** The files of the directory. The changes of a database that is only inspected stay in memory. */
    private final Vfs files;
    /** The version that the files had before this opening. */
    private final long storedVersion;

    private Relocation(NamespaceExecutor namespace, Path data, Vfs files, long storedVersion) {
        this.storedVersion = storedVersion;
        this.namespace = namespace;
        this.data = data;
        this.files = files;
    }

    static void run(NamespaceExecutor namespace, Path data, Vfs files, long storedVersion) {
        run(namespace, data, files, storedVersion, true);
    }

    /**
     * Adapts the directory of a node. A copy of a cluster's only node starts its own series of backups at once, because its stored version is unknown.
     *
     * @param isAlone whether the cluster has no other member
     */
    public static void runOnNode(NamespaceExecutor namespace, Path data, boolean isAlone) {
        if (run(namespace, data, new RealVfs(data), 0, isAlone)) {
            namespace.diverge();
        }
    }

    /** Returns whether the database was found to be a copy. */
    private static boolean run(NamespaceExecutor namespace, Path data, Vfs files, long storedVersion, boolean isAlone) {
        try {
            return RestoreCompletion.asHousekeeping(() -> {
                RestoredStores.apply(namespace, files, isAlone);
                return new Relocation(namespace, data.toRealPath(), files, storedVersion).adapt(isAlone);
            });
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "cannot check whether the database in " + data + " was moved or copied: " + e, e);
        }
    }

    /** Returns a text that differs between a directory and its copies. */
    static String locationOf(Path directory) throws IOException {
        return Files.getAttribute(directory, "unix:ino") + " " + directory.toRealPath();
    }

    private boolean adapt(boolean isAlone) throws IOException {
        String location = locationOf(data);
        String recorded = files.exists(FILE) ? new String(VfsIo.readAll(files, FILE), UTF_8) : null;
        if (location.equals(recorded)) {
            return false;
        }
        List<Mount> mounts = namespace.mounts();
        if (!isAlone) {
            // A member whose disk was replaced is no copy. A copy of the whole cluster leaves the original behind.
            if (recorded != null && isOtherDatabase(Path.of(recorded.substring(recorded.indexOf(' ') + 1)))) {
                mounts.forEach(this::suspend);
            }
            followMoves(namespace);
            record(location);
            return false;
        }
        boolean isCopy = recorded == null ? usesStoreOfAnother(mounts) : isCopyOf(recorded, location);
        for (Mount mount : mounts) {
            boolean hasOwnStore = switchToLocalStore(mount, recorded);
            if (isCopy && !hasOwnStore) {
                suspend(mount);
            }
        }
        followMoves(namespace);
        if (!isCopy || tryMarkCopy()) {
            record(location);
        }
        return isCopy;
    }

    /** Switches each mount whose directory the original has deleted after a move to the target of that move. */
    public static void followMoves(NamespaceExecutor namespace) {
        for (Mount mount : namespace.mounts()) {
            BlobMove.Store recorded = BlobMove.Store.of(mount.storage());
            BlobMove.Store current = recorded.url().isEmpty()
                    ? recorded
                    : OpenStore.forwarded(recorded, namespace.contents().ownership(mount.name()).owner(), null);
            if (!current.equals(recorded)) {
                namespace.suspendBlobRelease(mount.name());
                namespace.contents().setStorage(mount.name(), current.applyTo(mount.storage()));
            }
        }
    }

    /** Returns false on a full disk, where a server must start. The next opening repeats the check. */
    private boolean tryMarkCopy() {
        try {
            namespace.markCopy(storedVersion);
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NO_SPACE && e.reason() != Reason.READ_ONLY) {
                throw e;
            }
            return false;
        }
    }

    /** A rename keeps the inode number and leaves no database behind. A file system's snapshot keeps only the number. */
    private boolean isCopyOf(String recorded, String location) throws IOException {
        String inode = location.substring(0, location.indexOf(' ') + 1);
        return !recorded.startsWith(inode) || isOtherDatabase(Path.of(recorded.substring(inode.length())));
    }

    /** Recognizes a copy of a directory whose release recorded no location. */
    private boolean usesStoreOfAnother(List<Mount> mounts) throws IOException {
        for (Mount mount : mounts) {
            Path original = dataDirectoryOfStore(mount);
            if (original != null && isOtherDatabase(original)) {
                return true;
            }
        }
        return false;
    }

    private boolean isOtherDatabase(Path directory) throws IOException {
        return DataDirectory.holdsDatabase(directory) && !Files.isSameFile(directory, data);
    }

    private String owner(Mount mount) {
        return namespace.contents().ownership(mount.name()).owner();
    }

    /** Returns the data directory beside which the mount's store was created, or null if the user has chosen the store. */
    private @Nullable Path dataDirectoryOfStore(Mount mount) {
        String store = mount.storage().blobStore();
        return !store.isEmpty() && BlobDirectories.isLocal(store, owner(mount))
                ? Path.of(store.substring(0, store.lastIndexOf(BlobDirectories.SUFFIX + "/")))
                : null;
    }

    /** Records the store beside the data directory if that is complete. Returns whether the mount then has a store that no other database uses. */
    private boolean switchToLocalStore(Mount mount, @Nullable String previousLocation) throws IOException {
        Path origin = dataDirectoryOfStore(mount);
        if (origin == null) {
            return false;
        }
        Path recorded = Path.of(mount.storage().blobStore());
        DirectoryStore local = new DirectoryStore(BlobDirectories.beside(data).resolve(owner(mount)));
        boolean isShared = Files.isSymbolicLink(local.root()) || Files.isSymbolicLink(BlobDirectories.beside(data));
        if (!local.root().equals(recorded)) {
            if (!Files.isDirectory(local.root()) || !Files.isReadable(local.root())
                    || !owner(mount).equals(local.owner())) {
                return false;
            }
            // A symlink that leads here today can later lead to a copy, so the mount records the real path.
            boolean isAlias = Files.exists(origin) && Files.isSameFile(origin.getParent(), data.getParent())
                    && origin.endsWith(data.getFileName());
            if (!isAlias && Files.isReadable(recorded)) {
                // The user may have moved the store under the same name, and left an outdated copy here.
                boolean wasBeside = isOtherDatabase(origin)
                        || (previousLocation != null && previousLocation.endsWith(" " + origin));
                if (!wasBeside || Files.isSameFile(recorded, local.root())
                        || lacksBlobs(mount, local, new DirectoryStore(recorded))) {
                    return false;
                }
            }
            namespace.contents().setStorage(mount.name(), mount.storage().withBlobStore(local.root().toString()));
        }
        return !isShared;
    }

    /** Returns whether the mount needs a blob that only the recorded store has in full. Blobs that the original wrote later do not count. */
    private boolean lacksBlobs(Mount mount, DirectoryStore local, DirectoryStore recorded) throws IOException {
        List<BlobId> missing = new ArrayList<>();
        AtomicBoolean lacks = new AtomicBoolean();
        recorded.list((blob, bytes) -> {
            if (!lacks.get() && local.size(blob) < bytes) {
                missing.add(blob);
            }
            if (missing.size() == BATCH) {
                lacks.set(needsAny(mount, missing));
                missing.clear();
            }
        });
        return lacks.get() || needsAny(mount, missing);
    }

    private boolean needsAny(Mount mount, List<BlobId> blobs) {
        return !blobs.isEmpty() && namespace.contents().blobStates(mount.name(), blobs).contains(BlobState.REFERENCED);
    }

    private void suspend(Mount mount) {
        if (namespace.suspendBlobRelease(mount.name())) {
            LOG.log(System.Logger.Level.WARNING, "the database in " + data + " is a copy, so mount " + mount.name()
                    + " deletes no blobs; if no other database uses its blob store, run nokv mount confirm-blobs "
                    + mount.name());
        }
    }

    private void record(String location) {
        try {
            VfsIo.replace(files, "", FILE, location.getBytes(UTF_8));
        } catch (NokvException e) {
            // A server must start on a full disk. The next opening repeats the check.
            if (e.code() != FailureCode.NO_SPACE) {
                throw e;
            }
        }
    }
}
