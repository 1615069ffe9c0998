package io.nokv.kv.percolator;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ends locks of a transaction whose fate is known from its primary key. Locks of others are left alone. */
public final class ResolveLock {
    /** @param commitTs the commit of the transaction, or null when it was rolled back */
    public record Request(List<byte[]> keys, Timestamp startTs, @Nullable Timestamp commitTs) {}

    private static final int BATCH_BYTES = 4 << 20;

    private ResolveLock() {}

    /** Divides a request into requests whose writes fit into a batch. Ending a lock writes its key twice, so it can take more bytes than the prewrite. */
    public static List<Request> divide(Request request) {
        List<Request> parts = new ArrayList<>(1);
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < request.keys.size(); i++) {
            bytes += 2L * request.keys.get(i).length + PendingWrite.MAX_INLINE_VALUE_BYTES;
            if (bytes >= BATCH_BYTES || i == request.keys.size() - 1) {
                parts.add(new Request(request.keys.subList(from, i + 1), request.startTs, request.commitTs));
                from = i + 1;
                bytes = 0;
            }
        }
        return parts;
    }

    /** How many locks were ended. */
    public static Evaluation<Integer> evaluate(Request request, KeyState state) {
        WriteBatch batch = new WriteBatch();
        int ended = 0;
        for (byte[] key : request.keys) {
            LockRecord lock = state.lock(key);
            if (lock != null && lock.startTs().equals(request.startTs)) {
                end(key, lock, request.commitTs, batch);
                ended++;
            }
        }
        return new Evaluation<>(batch, ended);
    }

    /** Adds to {@code batch} what replaces {@code lock} by its write, or takes it back if {@code commitTs} is null. */
    public static void end(byte[] key, LockRecord lock, @Nullable Timestamp commitTs, WriteBatch batch) {
        if (commitTs != null && lock.changesRow()) {
            batch.put(Family.WRITE, VersionedKey.at(key, commitTs), lock.committedAt(commitTs).encode());
        } else if (lock.isLong()) {
            batch.delete(Family.DEFAULT, VersionedKey.at(key, lock.startTs()));
        }
        batch.delete(Family.LOCK, VersionedKey.prefix(key));
    }
}
