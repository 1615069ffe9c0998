package io.nokv.server.versioning;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The directory that a base describes. It binds a base that is stored elsewhere, without a write to the folder.
 *
 * @param inode 0 for a base of release 0.6.0, which names no directory
 * @param birthNs for such a base, the time at which it was written. The Python package stores the negative of that time
 */
record FolderIdentity(long inode, long birthNs) {
    static final FolderIdentity NONE = new FolderIdentity(0, 0);

    static FolderIdentity of(Path folder) throws IOException {
        if (Files.notExists(folder)) {
            return NONE;
        }
        LocalTree.Status status = LocalTree.Status.of(folder.toRealPath());
        return new FolderIdentity(status.inode(), status.birthNs());
    }

    /** Returns whether a record describes this directory. Inode numbers are reused, so it also needs the birth time or an untouched entry. */
    boolean owns(FolderRecord record, LocalTree folder) {
        String file = folder.onlyName;
        if (file != null && folder.items.containsKey(file) && record.hasFile(file, folder.item(file).identity())) {
            // A tracked file keeps its base in any directory.
            return true;
        }
        FolderIdentity recorded = record.folder;
        if (recorded.inode != 0 && recorded.inode != inode) {
            return false;
        }
        boolean isSameAge = recorded.inode == 0
                ? birthNs <= recorded.birthNs && folder.items.keySet().stream().anyMatch(record.base::containsKey)
                : recorded.birthNs < 0 ? birthNs <= -recorded.birthNs : birthNs == recorded.birthNs;
        return (birthNs > 0 && isSameAge)
                || Stream.concat(record.base.entrySet().stream(), record.hashed.changed().entrySet().stream())
                        .anyMatch(entry -> folder.items.containsKey(entry.getKey())
                                && folder.item(entry.getKey()).stamp() == entry.getValue().stamp());
    }
}
