package io.nokv.jdbc;

import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.calcite.avatica.remote.TypedValue;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a batch. It is a single request unless the server rejects that for its size. The driver then sends it
 * in parts, which in autocommit mode share one transaction, as the statements of a {@link MultiStatement} do.
 *
 * @param <T> a statement's text, or a row of parameters
 */
final class Batch<T> {
    /** The greatest limit that a server can have. */
    private static final long MAX_REQUEST_BYTES = 64L << 20;
    /** An upper estimate for the encoding of a value without its text. */
    private static final long VALUE_BYTES = 16;

    private final ClientMeta client;
    private final List<T> items;
    private final ToLongFunction<T> estimatedBytes;
    /** Accepts the items after which the next part may need a new transaction. */
    private final Predicate<T> endsPart;
    private volatile boolean isCancelled;

    private Batch(ClientMeta client, List<T> items, ToLongFunction<T> estimatedBytes, Predicate<T> endsPart) {
        this.client = client;
        this.items = items;
        this.estimatedBytes = estimatedBytes;
        this.endsPart = endsPart;
    }

    static Batch<String> ofStatements(ClientMeta client, List<String> statements) {
        return new Batch<>(client, statements, Batch::bytesOf, MultiStatement::beginsOrEndsTransaction);
    }

    static Batch<List<TypedValue>> ofRows(ClientMeta client, List<List<TypedValue>> rows) {
        return new Batch<>(client, rows, Batch::bytesOf, row -> false);
    }

    private static long bytesOf(@Nullable Object value) {
        if (value instanceof TypedValue typed) {
            return bytesOf(typed.value);
        }
        if (value instanceof List<?> elements) {
            return VALUE_BYTES + elements.stream().mapToLong(Batch::bytesOf).sum();
        }
        return VALUE_BYTES + (value instanceof String text ? text.length() : 0);
    }

    /**
     * Executes the batch, and returns its update counts.
     *
     * @param options the options of the call, whose time limit applies to all parts together
     * @param sender executes some of the items in one request
     */
    long[] execute(CallOptions options, BiFunction<List<T>, CallOptions, long[]> sender) {
        long startNanos = System.nanoTime();
        try {
            return sender.apply(items, options);
        } catch (LinkFailure e) {
            if (!recovers(e, items)) {
                throw e;
            }
        }
        return executeInParts(options, startNanos, sender);
    }

    /** Returns whether the rejected items are sent again in smaller parts. Their rejection then aborts no transaction. */
    private boolean recovers(LinkFailure failure, List<T> rejected) {
        if (!failure.isRequestTooLarge() || rejected.size() < 2) {
            return false;
        }
        client.pendingAbort().clear();
        return true;
    }

    private long[] executeInParts(CallOptions options, long startNanos,
            BiFunction<List<T>, CallOptions, long[]> sender) {
        long[] counts = new long[items.size()];
        long maxBytes = Math.min(MAX_REQUEST_BYTES, halfOf(items));
        boolean ownsTransaction = false;
        try {
            for (int from = 0; from < counts.length;) {
                ownsTransaction = client.continueText(false);
                CallOptions remaining = client.remaining(options, startNanos, isCancelled);
                List<T> part = nextPart(from, maxBytes);
                try {
                    System.arraycopy(sender.apply(part, remaining), 0, counts, from, part.size());
                    from += part.size();
                } catch (LinkFailure e) {
                    if (!recovers(e, part)) {
                        throw e;
                    }
                    maxBytes = halfOf(part);
                }
            }
            ownsTransaction = client.continueText(false);
            if (ownsTransaction) {
                client.command("COMMIT");
            }
            return counts;
        } catch (RuntimeException | Error e) {
            if (ownsTransaction) {
                client.rollBackOrClose(e);
            }
            throw e;
        }
    }

    private long halfOf(List<T> rejected) {
        return rejected.stream().mapToLong(estimatedBytes).sum() / 2;
    }

    /** Returns at least one item. */
    private List<T> nextPart(int from, long maxBytes) {
        int to = from + 1;
        long bytes = estimatedBytes.applyAsLong(items.get(from));
        while (to < items.size() && !endsPart.test(items.get(to - 1))) {
            bytes += estimatedBytes.applyAsLong(items.get(to));
            if (bytes > maxBytes) {
                break;
            }
            to++;
        }
        return items.subList(from, to);
    }

    /** Prevents the parts that have not started. Any thread may call it. */
    void cancel() {
        isCancelled = true;
    }
}
