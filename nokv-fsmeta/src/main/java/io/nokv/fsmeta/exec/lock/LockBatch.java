package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.exec.lock.LockService.Request;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.RegionCalls.LastChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Several lock requests of one transaction, and the keys whose last changes it needs once it has the locks.
 *
 * @param version the transaction's version
 * @param required requests that do not wait, and must be granted completely
 * @param keys the keys that belong to those requests
 * @param skipping a request with SKIP that follows them, or null
 * @param candidates one key for each lock of that request
 */
record LockBatch(long version, List<Request> required, List<byte[]> keys, @Nullable Request skipping,
        List<byte[]> candidates) {
    /**
     * @param outcomes of each request that has run
     * @param changes of the keys, and then of the locked candidates; null if a required lock was busy
     */
    record Result(List<List<Outcome>> outcomes, @Nullable List<LastChange> changes) {}

    List<Request> requests() {
        return Stream.concat(required.stream(), Stream.ofNullable(skipping)).toList();
    }

    List<Lock> locks() {
        return requests().stream().flatMap(request -> request.locks().stream()).toList();
    }

    /** Returns whether a request has got all its locks, or needs none. */
    static boolean isComplete(Request request, List<Outcome> outcomes) {
        return outcomes.isEmpty()
                || (outcomes.size() == request.inodes().size() && outcomes.getLast() == Outcome.LOCKED);
    }

    /** Runs the requests in order, and then looks up the changes. A commit of an earlier holder is therefore among them. */
    Result run(Function<Request, List<Outcome>> table, RegionCalls calls) {
        List<List<Outcome>> outcomes = new ArrayList<>();
        for (Request request : required) {
            outcomes.add(table.apply(request));
            if (!isComplete(request, outcomes.getLast())) {
                return new Result(outcomes, null);
            }
        }
        List<byte[]> wanted = new ArrayList<>(keys);
        if (skipping != null) {
            outcomes.add(table.apply(skipping));
            for (int i = 0; i < outcomes.getLast().size(); i++) {
                if (outcomes.getLast().get(i) == Outcome.LOCKED) {
                    wanted.add(candidates.get(i));
                }
            }
        }
        return new Result(outcomes, calls.lastChanges(wanted, version));
    }
}
