package io.nokv.control.rpc;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Runs calls that wait side by side. */
public final class Parallel {
    private Parallel() {}

    /** Returns the results in the order of {@code items}, once all have ended. Throws the first failure. */
    public static <T, A> List<A> map(Scheduler scheduler, List<T> items, Function<T, A> work) {
        if (items.size() == 1) {
            return new ArrayList<>(List.of(work.apply(items.getFirst())));
        }
        WaitFree.refuse();
        List<Promise<A>> promises = new ArrayList<>(items.size());
        for (T item : items) {
            Promise<A> promise = scheduler.promise();
            promises.add(promise);
            scheduler.execute("parallel-call", () -> {
                try {
                    promise.complete(work.apply(item));
                } catch (RuntimeException | Error e) {
                    promise.fail(e);
                }
            });
        }
        List<A> results = new ArrayList<>(items.size());
        RuntimeException first = null;
        for (Promise<A> promise : promises) {
            try {
                results.add(promise.await());
            } catch (RuntimeException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
        return results;
    }
}
