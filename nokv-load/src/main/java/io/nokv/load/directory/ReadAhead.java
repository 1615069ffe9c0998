package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.load.posix.Posix;
import io.nokv.load.tree.Tasks;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads of a tree walk before their single consumer needs them, the earliest first, and limits the memory of their results. The consumer runs a
 * read itself if it has not started, so the limit cannot stall the walk.
 *
 * @param <R> the result of a read
 */
final class ReadAhead<R extends ReadAhead.Result> implements AutoCloseable {
    /** More would not keep the threads busier, but results that wait long survive garbage collections, which copy them. */
    private static final long BUDGET_BYTES = 4 << 20;
    /**
     * Results that are needed much later can fill the budget before a large subtree in front of them is discovered. The reads right in front of the
     * consumer may then go on up to this multiple of the budget.
     */
    private static final int OVERDRAFT = 4;

    /** The result of a read. */
    interface Result {
        /** Returns an estimate of its memory. */
        long bytes();
    }

    private record Task<T>(Function<Posix, T> work, CompletableFuture<T> result) {}

    /** A read that the consumer must {@link #take}, in the order of the positions. */
    final class Read implements Comparable<Read> {
        private final byte[] position;
        private final boolean isBelow;
        /** Null once the read is taken. The result of a directory refers to the reads below it, and would otherwise retain its whole subtree. */
        private @Nullable Task<R> task;

        /** @param isBelow whether the read comes after the other one with the same path as its position */
        Read(byte[] position, boolean isBelow, Function<Posix, R> work) {
            this.position = position;
            this.isBelow = isBelow;
            this.task = new Task<>(work, new CompletableFuture<>());
        }

        /** Compares in depth-first order, in which a slash precedes every other byte. */
        @Override
        public int compareTo(Read other) {
            int at = Arrays.mismatch(position, other.position);
            return at < 0 ? Boolean.compare(isBelow, other.isBelow) : rank(at) - other.rank(at);
        }

        private int rank(int at) {
            return at == position.length ? -2 : position[at] == '/' ? -1 : position[at] & 0xFF;
        }
    }

    private final ScanThreads threads;
    private final long budgetBytes;
    private final NavigableSet<Read> waiting = new TreeSet<>();
    /** The reads that run or have a result, until they are taken. */
    private final NavigableSet<Read> started = new TreeSet<>();
    private long bytes;
    private int workers;
    private boolean closed;

    ReadAhead(ScanThreads threads) {
        this(threads, BUDGET_BYTES);
    }

    ReadAhead(ScanThreads threads, long budgetBytes) {
        this.threads = threads;
        this.budgetBytes = budgetBytes;
    }

    /** Adds reads. A running read may call it. */
    synchronized void add(Collection<Read> reads) {
        waiting.addAll(reads);
        startWorkers();
    }

    /** Returns the result of a read, or rethrows its failure. {@code own} belongs to the consumer's thread. */
    R take(Read read, Posix own) {
        Task<R> task = requireNonNull(read.task);
        boolean isWaiting;
        synchronized (this) {
            isWaiting = waiting.remove(read);
        }
        R result = isWaiting ? task.work.apply(own) : Tasks.await(task.result);
        read.task = null;
        if (isWaiting) {
            return result;
        }
        synchronized (this) {
            started.remove(read);
            bytes -= result.bytes();
            startWorkers();
        }
        return result;
    }

    private void startWorkers() {
        // The consumer is one of the readers.
        while (workers < threads.count() - 1) {
            Read first = next();
            if (first == null) {
                return;
            }
            workers++;
            threads.execute(posix -> work(first, posix));
        }
    }

    private void work(Read first, Posix posix) {
        for (Read read = first; read != null;) {
            Task<R> task = requireNonNull(read.task);
            try {
                R result = task.work.apply(posix);
                synchronized (this) {
                    bytes += result.bytes();
                }
                task.result.complete(result);
            } catch (RuntimeException | Error e) {
                task.result.completeExceptionally(e);
            }
            synchronized (this) {
                read = next();
                workers -= read == null ? 1 : 0;
            }
        }
    }

    /** Starts the earliest waiting read, if the memory allows it. */
    private @Nullable Read next() {
        if (closed || waiting.isEmpty() || bytes >= OVERDRAFT * budgetBytes
                || (bytes >= budgetBytes && !isNear(waiting.first()))) {
            return null;
        }
        Read read = waiting.removeFirst();
        started.add(read);
        return read;
    }

    /** Returns whether so few started reads precede this one that the consumer would otherwise have to wait. */
    private boolean isNear(Read read) {
        Iterator<Read> earlier = started.headSet(read, false).iterator();
        for (int count = 0; earlier.hasNext(); earlier.next()) {
            if (++count >= 2 * threads.count()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
