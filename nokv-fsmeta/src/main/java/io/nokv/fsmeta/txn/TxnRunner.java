package io.nokv.fsmeta.txn;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.Identifiers;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A transactional, versioned store of byte strings. Thread-safe. Versions are hybrid timestamps: {@code millis << 18 | logical}. */
public interface TxnRunner extends FormatGate, AutoCloseable {
    /** Bits of a version below the physical milliseconds. */
    int LOGICAL_BITS = Identifiers.VERSION_LOGICAL_BITS;

    /** A version at which every acknowledged commit is visible and everything visible is durable. */
    long readVersion();

    /** Returns the version of a statement that {@linkplain StatementScope#speculate speculates}, or 0. */
    default long speculativeVersion() {
        return 0;
    }

    /** {@link #viewAt}({@link #readVersion}). */
    default View latest() {
        return viewAt(readVersion());
    }

    /** Returns a view with every commit that was acknowledged before a statement arrived. Without a statement, it returns {@link #latest}. */
    default View latestFor(@Nullable StatementScope statement) {
        long version = statement == null ? 0 : statement.version();
        try {
            return version == 0 ? latest() : viewAt(version);
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return latest();
        }
    }

    /**
     * The state at {@code version}: the same answers for ever. VERSION_TOO_OLD below the safe point, INVALID_ARGUMENT
     * for a version ahead of the store's clock.
     */
    View viewAt(long version);

    /** Whether transactions only read: every change is READ_ONLY. */
    default boolean isReadOnly() {
        return false;
    }

    /** A transaction that reads at {@link #readVersion}. */
    Txn begin();

    /**
     * As {@link #latest}, with all commits that {@link Txn#whenOrdered} told of. A crash can undo what this shows beyond {@link #latest}, the last
     * first.
     */
    default View ordered() {
        return latest();
    }

    /** Waits until every acknowledged commit is durable, so that {@link #latest} and {@link #begin()} see it. */
    default void awaitDurable() {
        if (!isDistributed()) {
            viewAt(ordered().version());
        }
    }

    /**
     * Waits until the commits that this server has read would survive a failover. Call it before acknowledging a change that another server may
     * have committed. Most stores show only such commits.
     */
    default void awaitReplicated() {}

    /** Returns whether the wait of {@link Txn#deferDurability} may be postponed, because a reader that needs the commit syncs it. */
    default boolean syncsOnDemand() {
        return false;
    }

    /** A transaction that reads as {@link #ordered} does. */
    default Txn beginOrdered() {
        return begin();
    }

    /**
     * Begins a transaction at this node's last known version, if that saves a request to another node, and otherwise returns null. A read throws
     * {@link io.nokv.base.error.StaleVersionException} rather than miss an acknowledged commit. Cached data is validated only by the commit of a
     * write, so the caller must discard every other outcome and run an ordinary transaction.
     */
    default @Nullable Txn beginSpeculative() {
        return null;
    }

    /** A transaction that reads at {@code version}; fails as {@link #viewAt}. */
    Txn begin(long version);

    /** As {@link #latest}, or without what was acknowledged in the last {@code maxStalenessMillis} when that saves a question to another machine. */
    default View recent(long maxStalenessMillis) {
        return latest();
    }

    /** Begins a {@linkplain io.nokv.fsmeta.api.Namespace#copyCluster copy of the rows}. Returns null if the store is backed up as files. */
    default @Nullable ClusterCopy copyRows() {
        return null;
    }

    /** Returns null unless this process stores rows in its own engine and may keep files that are derived from them. */
    default @Nullable LocalStamp localStamp() {
        return null;
    }

    /** Returns null unless this process alone stores the rows, in its own engine. */
    default @Nullable RowIngestion rowIngestion() {
        return null;
    }

    /** Makes the transactions that begin from now on commit through a gate, which replaces any earlier one. */
    default void commitThrough(CommitGate gate) {}

    /** Returns whether this process alone stores the rows, in its own engine, and so can check the footprints of all commits. */
    default boolean checksFootprints() {
        return false;
    }

    /** Sets the check of the footprints, if this process {@linkplain #checksFootprints can check them}. A cluster uses {@link RegionCalls#timestampsOf}. */
    default void checkFootprintsWith(CommitGate.FootprintCheck check) {}

    /** Returns null if the store can delete rows only one by one. May wait. */
    default @Nullable RowErasure rowErasure() {
        return null;
    }

    /**
     * Returns about {@code count} ascending keys that are spread evenly over the stored rows of a span, without reading those rows. A key may be repeated,
     * and may belong to any version. A small span has few distinct keys, or none.
     */
    default List<byte[]> sampleKeys(Span span, int count) {
        return List.of();
    }

    /**
     * Returns a topic that changes with every commit which changes the namespace, if the store orders all commits in one place. Only a transaction that
     * announces a topic may require it.
     */
    default OptionalLong topicOfAllChanges() {
        return OptionalLong.empty();
    }

    History history();

    CommitLog commitLog();

    /** Returns null if no other process runs transactions on this store. */
    default Peers peers() {
        return null;
    }

    /** Returns null unless this is a node of a cluster that can lead regions. */
    default @Nullable RegionCalls regionCalls() {
        return null;
    }

    /** Whether other processes run transactions on this store, too. */
    default boolean isDistributed() {
        return peers() != null;
    }

    default Leadership leadership() {
        return isDistributed() ? peers() : Leadership.SOLE;
    }

    @Override
    void close();

    /** Returns whether {@link #viewAt} shows the rows of a branch at a version. Nothing that is cached for other versions holds there. May wait. */
    default boolean hasOverlay(long version) {
        return false;
    }

    /** Passes the rows of a version's overlay to a consumer, with null for a deleted row. */
    default void forEachOverlaid(long version, BiConsumer<byte[], byte @Nullable []> rows) {}

    /** Works like {@link #viewAt}, but shows only the rows that commits have written. */
    default View storedAt(long version) {
        return viewAt(version);
    }
}
