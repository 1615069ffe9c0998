package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.control.regions.Boundary;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.RegistryRecord;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.cluster.ClusterKv;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Looks up the paths at which regions start. It also finds the path of a directory whose region has lost its majority. Thread-safe; calls wait. */
public final class RegionNames {
    private final ClusterKv kv;

    public RegionNames(ClusterKv kv) {
        this.kv = kv;
    }

    /**
     * Returns the name of a region's start for an error, or an empty string. A database with users gets no names, because the error can reach a user
     * who may not see that directory or mount.
     */
    String forError(Boundary start) {
        RowReader root = kv.readerAtReadVersion(kv.readVersion());
        try (RowReader.Rows users = root.scan(Keys.userPrefix(), Bytes.prefixEnd(Keys.userPrefix()), false)) {
            if (users.next()) {
                return "";
            }
        }
        KeyPosition position = KeyPosition.of(start);
        return position.describe(mountName(root, position.mount()), directory -> pathOf(position.mount(), directory));
    }

    private static @Nullable String mountName(RowReader root, long mount) {
        try (RowReader.Rows rows = root.scan(Keys.registryPrefix(), Bytes.prefixEnd(Keys.registryPrefix()), false)) {
            while (rows.next()) {
                if (RegistryRecord.decode(rows.value()).mount() == mount) {
                    return ((RowKey.Registry) RowKey.parse(rows.key())).name();
                }
            }
        }
        return null;
    }

    /** Returns the escaped path of a directory, or null if it was removed, or no replica of one of its ancestors responds. */
    public @Nullable String pathOf(long mount, long directory) {
        ArrayDeque<String> names = new ArrayDeque<>();
        // Outdated rows can form a cycle.
        Set<Long> visited = new HashSet<>();
        long at = directory;
        try {
            Timestamp version = kv.readVersion();
            while (!Inodes.isRoot(at)) {
                byte[] row = visited.add(at) ? kv.lastKnownValue(Keys.inode(mount, at), version) : null;
                if (row == null || !(InodeRecord.decode(row) instanceof InodeRecord.Located located)) {
                    return null;
                }
                names.addFirst(located.name().escaped());
                at = located.parent();
            }
        } catch (NokvException _) {
            return null;
        }
        if (at == Inodes.TRASH) {
            names.addFirst(NamespaceReads.TRASH_NAME.escaped());
        }
        return at == Inodes.TRASH || at == Namespace.ROOT_INODE ? "/" + String.join("/", names) : null;
    }
}
