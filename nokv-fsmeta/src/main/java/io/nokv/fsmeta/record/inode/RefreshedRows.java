package io.nokv.fsmeta.record.inode;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/**
 * The conflict rule for rows that a {@linkplain InodeBody#refreshed refresh} has written. A transaction may overwrite a refresh that it has not seen,
 * because the next comparison with the source repeats it. The exception is a refresh of the allocated bytes, which the directory's counters include.
 */
public final class RefreshedRows {
    private RefreshedRows() {}

    /** Returns whether the row has been written after {@code version}, but only by refreshes. */
    public static boolean isOnlyRefreshedSince(long version, byte[] key, View.@Nullable Versioned row) {
        InodeBody body = row == null || row.version() <= version ? null : bodyOf(key, row.value());
        return body != null && body.keptVersion() != 0 && body.keptVersion() <= version;
    }

    /** Returns whether a transaction that has read the row from {@code earlier} may overwrite its newer state {@code row}. */
    public static boolean mayOverwrite(View earlier, byte[] key, View.Versioned row) {
        if (!isOnlyRefreshedSince(earlier.version(), key, row)) {
            return false;
        }
        InodeBody before = bodyOf(key, earlier.get(key));
        InodeBody after = bodyOf(key, row.value());
        return before != null && after != null && before.facts().countedBytes() == after.facts().countedBytes();
    }

    private static @Nullable InodeBody bodyOf(byte[] key, byte @Nullable [] value) {
        if (value == null || !Keys.isNamespaceKey(key)) {
            return null;
        }
        return switch (RowKey.parse(key)) {
            case RowKey.Dentry at when DentryRecord.decode(value, at.parent()) instanceof DentryRecord.Embedded e ->
                e.body();
            case RowKey.Inode _ when InodeRecord.decode(value) instanceof InodeRecord.Whole whole -> whole.body();
            default -> null;
        };
    }
}
