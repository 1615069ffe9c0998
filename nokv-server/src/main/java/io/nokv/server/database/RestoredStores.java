package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.api.BlobMove.Store;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.blobs.MountBlobs;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The file in which a restore names the blob stores that it has filled. The next opening switches the mounts to them, and deletes the file. */
public final class RestoredStores {
    private static final String FILE = "nokv.restored-stores";

    private RestoredStores() {}

    /** Replaces the file. {@code stores} has the filled store of each mount, and {@code recorded} the address in its backup. */
    public static void write(Path data, Map<String, Store> stores, Map<String, String> recorded) {
        write(new RealVfs(data), stores, recorded);
    }

    private static void write(Vfs files, Map<String, Store> stores, Map<String, String> recorded) {
        if (!stores.isEmpty()) {
            StringBuilder lines = new StringBuilder();
            stores.forEach((mount, store) -> {
                store.applyTo(MountStorage.NONE).validate();
                lines.append(String.join("\t", mount, store.url(), store.endpoint(), store.region(),
                        recorded.getOrDefault(mount, ""))).append('\n');
            });
            VfsIo.replace(files, "", FILE, lines.toString().getBytes(UTF_8));
        } else if (files.exists(FILE)) {
            files.delete(FILE);
            files.syncDir("");
        }
    }

    /** @param isAlone false for a node whose cluster may already have served clients, and have changed its stores */
    static void apply(Namespace namespace, Vfs files, boolean isAlone) {
        if (!files.exists(FILE)) {
            return;
        }
        Map<String, Store> stores = new HashMap<>();
        Map<String, String> recorded = new HashMap<>();
        new String(VfsIo.readAll(files, FILE), UTF_8).lines().map(line -> line.split("\t", -1))
                .forEach(fields -> {
                    stores.put(fields[0], new Store(fields[1], fields[2], fields[3]));
                    recorded.put(fields[0], fields[4]);
                });
        for (Mount mount : namespace.mounts()) {
            Store store = stores.get(mount.name());
            if (store != null) {
                // All nodes follow a deleted source to the same bucket, unless the mount has another store by now.
                if (isAlone || (store.isBucket() && !store.url().equals(mount.storage().blobStore())
                        && mount.storage().blobStore().equals(recorded.get(mount.name())))) {
                    namespace.contents().setStorage(mount.name(), store.applyTo(mount.storage()));
                }
                // A backup has no bytes of uploads, so a resumed push must not commit them.
                MountBlobs.forEachPage(namespace, mount.name(),
                        page -> MountBlobs.abortUploads(namespace, mount.name(), page));
            }
        }
        write(files, Map.of(), Map.of());
    }
}
