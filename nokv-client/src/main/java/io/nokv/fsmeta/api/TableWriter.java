package io.nokv.fsmeta.api;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.format.FormatFeature;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a mount's permanent tables in a {@link NamespaceTxn}. They commit, roll back and spill to disk with the transaction's other changes.
 * After a failed call, go back to a {@link NamespaceTxn#mark}. Not thread-safe.
 *
 * <p>The commit orders writers and changes of a definition, whether or not they take locks. A transaction that has written to a table fails with
 * CONFLICT if another one has altered or dropped the table meanwhile. A transaction that alters or drops a table fails with CONFLICT if another one has
 * written to it meanwhile. Writers of different keys do not conflict.
 */
public interface TableWriter extends TableReader {
    int MAX_KEY_BYTES = 2_700;
    int MAX_VALUE_BYTES = 1_000_000;

    /**
     * One change of a key.
     *
     * @param before the value that this transaction reads at the key, or null if it reads none. The storage relies on it to count bytes
     * @param after null deletes the key
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Write(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {}

    /**
     * Returns a positive id for a table, a key space or a sequence. It is never returned again in this mount, even after a rollback.
     *
     * @throws NamespaceException UNSUPPORTED while a cluster has nodes of an earlier release
     */
    long newId();

    /**
     * Creates a table with empty key spaces, and returns it with its version.
     *
     * @throws NamespaceException ALREADY_EXISTS if a table or a view occupies one of its names; TOO_LARGE; INVALID_NAME
     */
    StoredTable create(StoredTable table);

    /**
     * Replaces the table that has the id of {@code changed}, and returns it with its new version. New key spaces are empty, and new sequences start at
     * 0. Those that it no longer lists are deleted in the background, so TRUNCATE and DROP INDEX take constant time. The owner and the grants stay.
     *
     * @throws NamespaceException as {@link #create}
     */
    StoredTable alter(StoredTable changed);

    /** Works like {@link #alter} for a change that only replaces key spaces and sequences. The TRUNCATE privilege suffices. */
    default StoredTable truncate(StoredTable changed) {
        return alter(changed);
    }

    /** Changes the owner and the grants. The version stays, and the table's writers do not conflict with the change. */
    StoredTable setAccess(StoredTable table, long owner, List<StoredTable.Access> grants);

    /** Drops a table in constant time. Earlier versions still show it. */
    void drop(StoredTable table);

    /**
     * Applies writes in their order. The caller detects duplicate keys with {@link #multiGet}. If a concurrent transaction writes one of the keys, only
     * the first commit succeeds, and the other fails with CONFLICT.
     *
     * @param table in the version that this transaction reads now
     * @throws NamespaceException QUOTA_EXCEEDED; TOO_LARGE for a key, a value or the transaction
     */
    void write(StoredTable table, long space, List<Write> writes);

    /**
     * Prepares the {@link #ingest} of an index that this transaction has added. Returns false if the store cannot ingest rows. Otherwise the transaction
     * must move to the latest version before it reads the table's rows.
     */
    default boolean reserveForIngestion(StoredTable table, long space) {
        return false;
    }

    /**
     * Fills a reserved and empty key space. The entries are written once, past the transaction's buffer, and other transactions see them when it commits.
     *
     * @param entries returns the next entry in key order, or null at the end
     */
    void ingest(StoredTable table, long space, Supplier<@Nullable Write> entries);

    /**
     * Returns the next values of a sequence, ascending. A sequence counts from 0. A rollback does not give values back, and a restart or another node
     * may skip some.
     */
    long[] nextValues(StoredTable table, long sequence, int count);

    /**
     * Locks keys until the transaction ends, as {@link NamespaceTxn#lockRows} locks inodes. A key need not exist: it counts as CHANGED if another
     * transaction has inserted it after this transaction's version.
     *
     * @return the outcomes for the first keys, at least one
     */
    List<RowLockRequest.Outcome> lockKeys(StoredTable table, long space, List<byte[]> keys, RowLockRequest.Mode mode,
            RowLockRequest.Policy policy, int wanted);

    /**
     * Locks a table until the transaction ends, so that writers and changes of the definition wait for each other instead of failing at the commit.
     * Writers use WRITE, and changes of the definition use EXCLUSIVE. A repeated call is cheap.
     *
     * @return CHANGED if the table is locked, but was altered or dropped after this transaction's version. For EXCLUSIVE, a write counts too. The caller
     *         then runs its statement again after {@link NamespaceTxn#restartAt}, or fails
     */
    RowLockRequest.Outcome lockTable(StoredTable table, RowLockRequest.Mode mode, RowLockRequest.Policy policy);

    /**
     * Takes a second lock of a table, which is independent of the writers' lock. A transaction that only needs the definition to stay uses WRITE. A change of
     * the definition uses EXCLUSIVE, before {@link #lockTable}, so that the holders can still write.
     *
     * @return as {@link #lockTable}
     */
    RowLockRequest.Outcome lockDefinition(StoredTable table, RowLockRequest.Mode mode,
            RowLockRequest.Policy policy);

    /**
     * Returns whether another transaction has committed rows, a definition or privileges of a table after a version.
     *
     * @param table with the {@linkplain StoredTable#version version of its definition} that this transaction saw then
     */
    boolean hasChangedSince(StoredTable table, long version);

    /** Makes the commit fail if another transaction writes to a table or alters it after this transaction's version. */
    void requireUnchanged(StoredTable table);

    /** Makes this transaction a writer of a table without changing a row. It then conflicts with a concurrent change of the definition. */
    void dependOnDefinition(StoredTable table);

    /** Returns the value of a guard, which is an entry that other transactions can {@linkplain #dependOnGuards depend on}. It is a stored format. */
    static byte[] guardValue() {
        return new CounterRecord(new byte[0], 0).encode();
    }

    /**
     * Makes this transaction conflict with the concurrent deletion of guards, whichever commits first. Transactions that depend on the same guard do not
     * conflict.
     *
     * @param keys at which this transaction reads a {@link #guardValue}
     */
    void dependOnGuards(StoredTable table, long space, List<byte[]> keys);

    /** Works like {@link #lockKeys} with SHARE and WAIT, but only a deleted guard counts as CHANGED. A transaction with many locks takes no more. */
    List<RowLockRequest.Outcome> lockGuards(StoredTable table, long space, List<byte[]> keys);

    /**
     * Works like {@link #lockKeys} with EXCLUSIVE on rows, and also excludes {@link #lockGuards} on their guards. A row is not held while one of its guards
     * is busy. A new dependent of a guard counts as a change of the row.
     *
     * @param guards for each row, the keys of its guards by their key spaces
     */
    List<RowLockRequest.Outcome> lockParents(StoredTable table, List<byte[]> keys,
            List<Map<Long, byte[]>> guards, RowLockRequest.Policy policy, int wanted);

    /** Returns a table under any name as this transaction reads it now, or null if it was dropped. */
    @Nullable
    StoredTable findAgain(StoredTable table);

    /**
     * Returns these tables without checks of privileges, because a foreign key also holds for tables that the user cannot access. The caller must not
     * reveal their rows.
     */
    default TableWriter forConstraints() {
        return this;
    }

    /** Fails with UNSUPPORTED while a cluster has nodes that cannot read a storage format. The message starts with {@code feature}. */
    void requireFormat(int format, String feature);

    /** Replaces the {@link #creators}. The commit fails with CONFLICT if another transaction has done so meanwhile. */
    void setCreators(List<Long> creators);

    /** Sets the limit on the bytes of the mount's tables, or removes it with 0. A limit below the usage only prevents growth. */
    void setLimit(long bytes);

    /** Returns whether all nodes can read a storage format. */
    boolean hasFormat(int format);

    /** Returns whether the database's storage format has a feature. */
    default boolean isActive(FormatFeature feature) {
        return hasFormat(feature.format());
    }

    /** Fails with UNSUPPORTED unless a feature is active. */
    default void require(FormatFeature feature) {
        require(feature, feature.description());
    }

    /** Fails with UNSUPPORTED unless a feature is active. The message starts with {@code subject}. */
    default void require(FormatFeature feature, String subject) {
        requireFormat(feature.format(), subject);
    }
}
