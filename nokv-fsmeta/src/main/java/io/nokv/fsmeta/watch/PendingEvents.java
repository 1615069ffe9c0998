package io.nokv.fsmeta.watch;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The events of a transaction before its commit. A large transaction moves them into its own writes as {@link PagedEvents}. Not thread-safe. */
public final class PendingEvents {
    /** A page ends with the first mutation that reaches this many events. */
    private static final int PAGE_EVENTS = 512;
    private static final int MAX_UNPAGED_EVENTS = 100_000;
    private static final int MAX_UNPAGED_BYTES = 8 << 20;

    private final Txn txn;
    private final Entropy entropy;
    /** The events that follow those in pages. */
    private final List<Announcement> unpaged = new ArrayList<>();
    /** The event counts at which a page may end. A {@link RemovedTree} is derived from several events of one mutation. */
    private final List<Integer> cuts = new ArrayList<>(0);
    private final BitSet directories = new BitSet(0);
    private int count;
    private int paged;
    private long unpagedBytes;
    private long id;
    private long ttlMillis;
    private boolean removesTrees;

    public PendingEvents(Txn txn, Entropy entropy) {
        this.txn = txn;
        this.entropy = entropy;
    }

    public void add(Announcement events) {
        unpaged.add(events);
        count = Math.addExact(count, events.count());
        unpagedBytes += events.minBytes();
    }

    /** Returns a lower bound of the size that the events add to the commit, apart from the pages. */
    public long unpagedBytes() {
        return unpagedBytes;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public boolean isPaged() {
        return paged > 0;
    }

    public long mark() {
        return (long) paged << Integer.SIZE | count;
    }

    /** Drops the events after a mark. Call it before the transaction is rolled back to the same point, which deletes the later pages. */
    public void rollbackTo(long mark) {
        int markPaged = (int) (mark >>> Integer.SIZE);
        int markCount = (int) mark;
        if (markPaged < paged) {
            List<Announcement> restored = new ArrayList<>();
            while (markPaged + restored.size() < markCount) {
                restored.addAll(FeedEvents.decode(txn.written(PagedEvents.key(id, markPaged + restored.size()))));
            }
            unpaged.clear();
            unpaged.addAll(restored);
            unpagedBytes = restored.stream().mapToLong(Announcement::minBytes).sum();
            paged = markPaged;
            count = markPaged + restored.size();
        }
        while (count > markCount) {
            Announcement last = unpaged.removeLast();
            count -= last.count();
            unpagedBytes -= last.minBytes();
        }
        while (!cuts.isEmpty() && cuts.getLast() > count) {
            cuts.removeLast();
        }
    }

    /** Notes that a mutation has ended. Returns whether the events must be written to pages. */
    public boolean endMutation() {
        if (count - (cuts.isEmpty() ? paged : cuts.getLast()) >= PAGE_EVENTS) {
            cuts.add(count);
        }
        return count - paged >= MAX_UNPAGED_EVENTS || unpagedBytes >= MAX_UNPAGED_BYTES;
    }

    /** Moves all events into rows of the transaction. Call it between two mutations. */
    public void writePages(long retentionMillis) {
        id = ttlMillis == 0 ? entropy.nextLong() : id;
        ttlMillis = retentionMillis;
        cuts.add(count);
        int from = 0;
        for (int cut : cuts) {
            int to = from;
            int end = paged;
            while (end < cut) {
                note(unpaged.get(to));
                end += unpaged.get(to++).count();
            }
            if (to > from) {
                txn.putExpiring(PagedEvents.key(id, paged), FeedEvents.encode(unpaged.subList(from, to)), ttlMillis);
            }
            paged = end;
            from = to;
        }
        unpaged.clear();
        unpagedBytes = 0;
        cuts.clear();
    }

    private void note(Announcement events) {
        if (events instanceof FeedEvent event) {
            directories.set(PagedEvents.bit(event.mount(), event.directory()));
            removesTrees |= RemovedTree.createsHolder(event);
        } else {
            ByteReader in = new ByteReader(((Announcement.Encoded) events).bytes());
            in.u8();
            ChangedNames names = new ChangedNames(in);
            names.directories(directory -> directories.set(PagedEvents.bit(names.mount, directory)));
        }
    }

    /** Passes all events to {@code consumer}, about a page at a time, and discards their rows. This object must not be used afterwards. */
    public void drain(Consumer<List<FeedEvent>> consumer) {
        int passed = 0;
        while (passed < paged) {
            byte[] key = PagedEvents.key(id, passed);
            List<FeedEvent> page = FeedEvents.decode(txn.written(key));
            txn.discard(key);
            passed += page.size();
            consumer.accept(page);
        }
        List<FeedEvent> rest = FeedEvents.decode(FeedEvents.encode(unpaged));
        cuts.add(count);
        for (int cut : cuts) {
            consumer.accept(rest.subList(passed - paged, cut - paged));
            passed = cut;
        }
    }

    /** Writes the last page, if there are pages. No event may follow. */
    public void finishPages() {
        if (paged > 0) {
            writePages(ttlMillis);
        }
    }

    /** Sets the annotation of the commit, which also carries the encoded deltas of its directories. */
    public void annotate(byte[] deltas, @Nullable JournalMark mark) {
        txn.annotate(
                Annotations.join(deltas, mark, paged == 0
                        ? FeedEvents.encode(unpaged)
                        : new PagedEvents(count, id, removesTrees, directories).encode()),
                Math.max(1, count));
    }
}
