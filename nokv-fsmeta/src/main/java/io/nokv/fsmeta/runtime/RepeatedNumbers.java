package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The search for file numbers that another transaction has used too. The leaders of a cluster can repeat a number, and the insert of the inode's row
 * then conflicts. If the other file is gone again, only the version of its deletion shows that.
 */
final class RepeatedNumbers {
    private final WriteBuffer buffer;
    private final CommitLog log;

    RepeatedNumbers(WriteBuffer buffer, CommitLog log) {
        this.buffer = buffer;
        this.log = log;
    }

    /**
     * Returns the key of a new file's inode that has been written after {@code since}, or null.
     *
     * @param absent buffered keys, in their order, that have no row in {@code view}
     * @param counters the rows of {@code view} to which the transaction adds, by key; some can be missing
     */
    byte @Nullable [] find(List<byte[]> absent, long since, View view, Map<byte[], byte[]> counters) {
        Map<byte[], List<byte[]>> byDirectory = new TreeMap<>(Bytes.ORDER);
        for (byte[] key : absent) {
            if (isInserted(key) && Keys.isNamespaceKey(key)
                    && RowKey.parse(key) instanceof RowKey.Inode(long mount, long inode) && Inodes.seq(inode) != 0) {
                byte[] directory = Keys.directory(mount, inode);
                byte[] state = counters.get(directory);
                // Another transaction can have used the number only if the directory existed, and its stored counter has passed the number.
                if (!isInserted(directory) && (state == null || DirectoryState.decode(state).nextInode() > inode)) {
                    byDirectory.computeIfAbsent(directory, _ -> new ArrayList<>()).add(key);
                }
            }
        }
        for (List<byte[]> keys : byDirectory.values()) {
            try (CommitLog.ChangedKeys changed = Objects.requireNonNull(
                    log.changedKeys(keys.getFirst(), Bytes.successor(keys.getLast()), since, view.version()))) {
                for (byte[] key = changed.next(); key != null; key = changed.next()) {
                    if (Collections.binarySearch(keys, key, Bytes.ORDER) >= 0) {
                        return key;
                    }
                }
            }
        }
        return null;
    }

    private boolean isInserted(byte[] key) {
        WriteBuffer.Change own = buffer.get(key);
        return own != null && own.mustBeAbsent();
    }
}
