package io.nokv.sql.exec;

import io.nokv.base.port.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The rest of a long scan on two threads: another one begins with its parts at once, the statement's own joins in when it is
 * through with what it had. Each takes its parts in ascending order and gathers what they give in one place.
 */
public final class Division<T> implements AutoCloseable {
    /** What is done with the rows of a part. */
    public interface Work<T> {
        /** @param part from 1; 0 is what came before the division */
        void gather(int part, Cursor rows, Execution x, T into);
    }

    private record Failure(int part, Throwable cause) {}

    private final Execution x;
    private final List<Operator> parts;
    private final Work<T> work;
    private final AtomicInteger next = new AtomicInteger();
    private final T others;
    private Failure failure;
    private final Promise<Void> helped;
    private boolean finished;

    /**
     * Gives all rows of {@code input} to {@code work}, on two threads when it proves long and the execution allows that.
     *
     * @param form how {@code work} can take the rows
     * @param own where this thread gathers
     * @param another makes the place where the other thread gathers
     * @return what the other thread gathered, if there was one
     */
    public static <T> Optional<T> gather(Operator input, ReadRequest.Form form, Execution x, T own, Supplier<T> another,
            Work<T> work) {
        return gather(input, form, null, x, own, another, work);
    }

    /** Works like the method without {@code pushdown}, which is an offer to the scan of the input, or null. */
    public static <T> Optional<T> gather(Operator input, ReadRequest.Form form, Pushdown pushdown, Execution x, T own,
            Supplier<T> another, Work<T> work) {
        List<Division<T>> rest = new ArrayList<>(0);
        ReadRequest request = new ReadRequest(form,
                x.isDivisible() ? parts -> rest.add(new Division<>(x, parts, another.get(), work)) : null, pushdown);
        try (Cursor cursor = input.open(x, request)) {
            try {
                work.gather(0, cursor, x, own);
                return rest.isEmpty() ? Optional.empty() : Optional.of(rest.getFirst().finish(own));
            } finally {
                rest.forEach(Division::close);
            }
        }
    }

    private Division(Execution x, List<Operator> parts, T others, Work<T> work) {
        this.x = x;
        this.parts = parts;
        this.others = others;
        this.work = work;
        this.helped = x.scheduler().promise();
        try {
            x.scheduler().executeLong("nokv-sql-part", () -> {
                failure = help();
                helped.complete(null);
            });
        } catch (OutOfMemoryError noThread) {
            // The statement's own does it all.
            helped.complete(null);
        }
    }

    private Failure help() {
        try (Execution part = x.part()) {
            return takeParts(part, others);
        } catch (RuntimeException | Error e) {
            next.set(parts.size());
            return new Failure(parts.size(), e);
        }
    }

    /** Each part belongs to the thread that took it. After a failure nobody takes another one. */
    private Failure takeParts(Execution in, T into) {
        for (int i = next.getAndIncrement(); i < parts.size(); i = next.getAndIncrement()) {
            try (Cursor cursor = parts.get(i).open(in)) {
                work.gather(i + 1, cursor, in, into);
            } catch (RuntimeException | Error e) {
                next.set(parts.size());
                return new Failure(i, e);
            }
        }
        return null;
    }

    /** Joins in until all is done. What the other thread gathered; throws what the first part that failed did. */
    private T finish(T own) {
        Failure here = takeParts(x, own);
        helped.await();
        finished = true;
        Failure first = here == null || failure != null && failure.part < here.part ? failure : here;
        switch (first == null ? null : first.cause) {
            case null -> {
                return others;
            }
            case Error e -> throw e;
            case RuntimeException e -> throw e;
            default -> throw new AssertionError(first.cause);
        }
    }

    /** When this returns nobody works on it any more. */
    @Override
    public void close() {
        if (!finished) {
            next.set(parts.size());
            x.cancellation().cancelParts(helped::await);
        }
    }
}
