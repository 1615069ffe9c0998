package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import io.nokv.fsmeta.watch.FeedEvents;
import io.nokv.testing.Delays;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongConsumer;

/** A store that records its commits, and lets other threads run between the reads of a transaction and its commit. Thread-safe. */
final class CommitRecorder extends ForwardingTxnRunner {
    /** @param call that made it; null for work in the background */
    record Recorded(long version, Object call, List<FeedEvent> events, List<RowKey> rows) {
        boolean writes(Class<? extends RowKey> kind) {
            return rows.stream().anyMatch(kind::isInstance);
        }
    }

    final ThreadLocal<Object> call;
    /** Calls that are answered early commit on another thread, to which their very context follows them. */
    final Map<CallContext, Object> asynchronous;
    private final Queue<Recorded> commits;
    private final ReadWriteLock committing;

    CommitRecorder(TxnRunner store) {
        super(store);
        this.call = new ThreadLocal<>();
        this.asynchronous = Collections.synchronizedMap(new IdentityHashMap<>());
        this.commits = new ConcurrentLinkedQueue<>();
        this.committing = new ReentrantReadWriteLock();
    }

    /** Creates a recorder for another server of the same store, which adds to the record of {@code first}. */
    CommitRecorder(TxnRunner store, CommitRecorder first) {
        super(store);
        this.call = first.call;
        this.asynchronous = first.asynchronous;
        this.commits = first.commits;
        this.committing = first.committing;
    }

    /** By version; a commit that only checks rows may have the version of the one before it. */
    List<Recorded> commits() {
        return commits.stream().sorted(Comparator.comparingLong(Recorded::version)
                .thenComparing(commit -> commit.rows.isEmpty() && commit.events.isEmpty())).toList();
    }

    /** Runs {@code action} while no other thread commits, and all commits are recorded. */
    void frozen(Runnable action) {
        committing.writeLock().lock();
        try {
            action.run();
        } finally {
            committing.writeLock().unlock();
        }
    }

    @Override
    public View ordered() {
        return store.ordered();
    }

    @Override
    public Txn begin() {
        return new Recording(store.begin());
    }

    @Override
    public Txn beginOrdered() {
        return new Recording(store.beginOrdered());
    }

    private static void preempt() {
        for (int turns = ThreadLocalRandom.current().nextInt(4); turns > 0; turns--) {
            Delays.preempt();
        }
    }

    private final class Recording extends ForwardingTxn {
        private final Object owner = asynchronous.getOrDefault(CallContext.current(), call.get());
        private final List<RowKey> rows = new ArrayList<>();
        private final Map<Integer, Integer> rowsAtMark = new HashMap<>();
        private List<FeedEvent> events = List.of();

        Recording(Txn txn) {
            super(txn);
            preempt();
        }

        @Override
        public void put(byte[] key, byte[] value) {
            rows.add(RowKey.parse(key));
            txn.put(key, value);
        }

        @Override
        public void insert(byte[] key, byte[] value) {
            rows.add(RowKey.parse(key));
            txn.insert(key, value);
        }

        @Override
        public void delete(byte[] key) {
            rows.add(RowKey.parse(key));
            txn.delete(key);
        }

        @Override
        public int mark() {
            int mark = txn.mark();
            rowsAtMark.put(mark, rows.size());
            return mark;
        }

        @Override
        public void rollbackTo(int mark) {
            txn.rollbackTo(mark);
            rows.subList(rowsAtMark.get(mark), rows.size()).clear();
        }

        @Override
        public void whenOrdered(LongConsumer told) {
            txn.whenOrdered(told);
        }

        @Override
        public void annotate(byte[] annotation, int places) {
            events = FeedEvents.decode(annotation);
            txn.annotate(annotation, places);
        }

        @Override
        public CommitOutcome commit() {
            boolean changes = !txn.isReadOnly();
            preempt();
            committing.readLock().lock();
            try {
                CommitOutcome outcome = txn.commit();
                if (changes && outcome instanceof CommitOutcome.Committed(long version)) {
                    commits.add(new Recorded(version, owner, events, rows));
                }
                return outcome;
            } finally {
                committing.readLock().unlock();
            }
        }
    }
}
