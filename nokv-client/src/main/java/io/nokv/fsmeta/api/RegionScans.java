package io.nokv.fsmeta.api;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A scan of one table of a mount that runs in the regions of a cluster. Each region runs a {@link Program} on its rows and returns the result. */
public interface RegionScans {
    /** The rows that are scanned. */
    enum Table {
        /** {@link NamespaceView#scanEntries} and {@link NamespaceView#scanBlocks}. */
        ENTRIES,
        /** {@link NamespaceView#countEntries}. */
        COUNTS,
        /** {@link NamespaceView#scanInodes}. */
        INODES,
        /** {@link NamespaceView#scanXattrs}. */
        XATTRS
    }

    /** Inode numbers, both ends included. For entries and counts they are the numbers of the directories. */
    record Range(long from, long to) {}

    /** Keys of a permanent table's rows, from {@code from} (inclusive) to {@code to} (exclusive; null: no end). */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record RowKeys(byte[] from, byte @Nullable [] to) {}

    /**
     * The request that a scan of a tree gives its parts the paths of their directories.
     *
     * @param maxDepth the greatest number of names in a wanted path. The scan lists no directory whose entries are deeper
     */
    record Paths(long maxDepth) {}

    /** The outcome for a part of the table. */
    sealed interface Part {}

    /** The result of the program. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Computed(byte[] result) implements Part {}

    /** A part that the region has left to the caller. Scans of the table in {@code view} see only that part. */
    record Declined(NamespaceView view) implements Part {}

    /** The code that a node runs for the scans of other nodes. It must have no side effects. */
    interface Program {
        /**
         * Returns the result for the rows in {@code view}, or null to decline.
         *
         * @param view supports only the scans of tables, which must be opened in key order
         * @param stopWhen takes a condition under which the scans end early; another call continues from there
         */
        byte @Nullable [] run(NamespaceView view, byte[] request, Consumer<BooleanSupplier> stopWhen);
    }

    /**
     * Returns the parts in the order in which a local scan reads their rows. Together they cover every row once.
     *
     * @param request returns the request of the next call; any thread may call it
     * @param suffix follows the request in every call. A large one travels to each node only once
     * @param eager whether the caller will read all parts, so that many regions should start at once
     * @param tick runs periodically during a wait, and may throw to end it
     */
    Rows<Part> run(Supplier<byte[]> request, byte[] suffix, boolean eager, Runnable tick);
}
