package io.nokv.kv;

import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.backup.RowExport;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.gc.HeldBytes;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.mvcc.KeyCursor;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.CommitListener;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.WriteSet;
import io.nokv.lsm.DiskSpace;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the layers above need of a store that may change, wherever its rows are. Thread-safe. Calls after {@link #close} are CLOSED. */
public interface TransactionalStore extends AutoCloseable {
    /** Fails when nothing may be read or written at present. */
    void requireOpen();

    /** A version at which every acknowledged commit is visible and everything visible is durable. */
    Timestamp readVersion();

    /**
     * Reads at {@code version}. Waits for commits at or below it that are under way. VERSION_TOO_OLD if it is not kept, INVALID_ARGUMENT
     * ahead of the clock.
     */
    RowReader readerAt(Timestamp version);

    /** Reads at {@code version}, which {@link #readVersion} gave. */
    RowReader readerAtReadVersion(Timestamp version);

    /** A version at which all commits are visible that {@link #commit} told of, also those that a crash can undo. */
    default Timestamp orderedVersion() {
        return readVersion();
    }

    /** Reads at {@code version}, which {@link #orderedVersion} gave. */
    default RowReader readerAtOrderedVersion(Timestamp version) {
        return readerAtReadVersion(version);
    }

    /**
     * Commits all of {@code writes} or nothing, durably. The caller has a {@link #hold} on their read version.
     *
     * @param ordered is told the version when {@link #orderedVersion} has reached it and this has not returned. Not told of all; null for
     *     nobody
     */
    CommitAnswer commit(WriteSet writes, Consumer<Timestamp> ordered);

    /**
     * Works like {@link #commit}, but may return {@link CommitAnswer.Committed} before the commit is durable. It then first passes a wait to
     * {@code durability}. The caller must run that wait before it reports the result; it fails with UNKNOWN_OUTCOME.
     */
    default CommitAnswer commitDeferred(WriteSet writes, Consumer<Runnable> durability) {
        return commit(writes, null);
    }

    /** Returns the size limit of one atomic write to the store. */
    default long maxBatchBytes() {
        return 256 << 20;
    }

    /** Returns the key and value bytes of the largest atomic write that a commit of {@code mutations} needs. They are in key order. */
    default long largestBatchBytes(List<Mutation> mutations) {
        return Mutation.writtenBytes(mutations);
    }

    /**
     * Fails with NO_SPACE if the disks that would store {@code keys} are in a state worse than {@code tolerated}. Does not block.
     *
     * @param keys null for any key
     */
    default void requireSpace(DiskSpace tolerated, @Nullable Iterable<byte[]> keys) {}

    /** Returns null if every transaction must fit into one {@link WriteSet}. */
    default @Nullable Staging staging() {
        return null;
    }

    /** Begins a backup of the rows. Returns null if the store is backed up as files. */
    default @Nullable RowExport export() {
        return null;
    }

    /** The marks of the topics that commits announce. */
    ChangeMarks marks();

    /** Returns the readable versions as this process knows them, with its holds. Only the store may advance them. */
    SafePoint versions();

    /** Lets garbage collection start. Until this call, the store keeps all its versions and its change log. */
    default void protect(DurableHolds holds) {
        versions().protect(holds);
    }

    /** Holds the safe point at or below {@code version} until closed; VERSION_TOO_OLD when it is past that. */
    default SafePoint.Hold hold(Timestamp version, String holder) {
        requireOpen();
        return versions().hold(version, holder);
    }

    /** See {@link SafePoint#holdExact}. */
    default SafePoint.Hold holdExact(Timestamp version, String holder) {
        requireOpen();
        return versions().holdExact(version, holder);
    }

    /**
     * Checks that a hold on {@code version} has taken effect, and throws VERSION_TOO_OLD otherwise. A node of a cluster learns late which versions
     * have been given up, so its hold can come too late without failing. May wait.
     */
    default void confirmHold(Timestamp version) {
        versions().check(version);
    }

    /** See {@link SafePoint#holdCurrent}. */
    default SafePoint.Hold holdCurrent(String holder) {
        requireOpen();
        return versions().holdCurrent(holder);
    }

    /** Returns the version below which only the kept versions are readable. */
    default Timestamp safePoint() {
        return versions().get();
    }

    /** Returns the start of the retention window. The safe point is below it while a {@link #hold} needs that. */
    Timestamp retainedFrom();

    /** Returns the holds of this process, oldest version first. */
    default List<SafePoint.Hold> holds() {
        return versions().holds();
    }

    /** Adds a sample of the replaced records to {@code estimate}. */
    void sample(HeldBytes estimate);

    /**
     * Returns about {@code count} ascending keys that are spread evenly over the stored rows from {@code from} to {@code to}, without reading those rows.
     * A key may be repeated, and may belong to any version. A small range has few distinct keys, or none.
     */
    List<byte[]> sampleKeys(byte[] from, byte[] to, int count);

    /** Adds a listener for annotated commits that become durable from now on. */
    void listen(CommitListener listener);

    /**
     * What was committed above {@code after}, up to {@code last}, with annotations; close it. VERSION_TOO_OLD when some of that may be gone,
     * INVALID_ARGUMENT when {@code last} is ahead of the clock.
     */
    CommittedChanges changes(Timestamp after, Timestamp last);

    /** The keys that changed above {@code after}, up to {@code last}; null when the store cannot tell without reading everything. */
    KeyCursor changedKeys(byte[] from, byte[] to, Timestamp after, Timestamp last);

    @Override
    void close();
}
