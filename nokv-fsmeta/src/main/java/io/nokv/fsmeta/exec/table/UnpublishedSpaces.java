package io.nokv.fsmeta.exec.table;

import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The key spaces that transactions of a single server fill by ingestion. Such a space is marked as dropped until its transaction commits, so a rollback or a
 * crash leaves nothing behind. This set keeps the reclaimer away meanwhile. Thread-safe.
 */
public final class UnpublishedSpaces {
    private record Space(long mount, long id) {}

    private final Attempts attempts;
    private final Set<Space> spaces = ConcurrentHashMap.newKeySet();
    private volatile Consumer<Mounts.Registered> reclaim = _ -> {};

    public UnpublishedSpaces(Attempts attempts) {
        this.attempts = attempts;
    }

    /** Sets the action that deletes the dropped spaces of a mount. It must not wait. */
    public void whenReleased(Consumer<Mounts.Registered> action) {
        reclaim = action;
    }

    /** Durably marks a space as dropped, and protects it until {@link #release}. The caller releases it even if this fails. */
    void reserve(long mount, long id) {
        spaces.add(new Space(mount, id));
        attempts.runContended(txn -> {
            txn.put(TableKeys.dropped(mount, id), MarkerRecord.encode(RowKind.TABLE));
            return true;
        });
    }

    /** Ends the protection of a space, whose transaction can no longer commit. */
    void release(Mounts.Registered mount, long id) {
        spaces.remove(new Space(mount.mount(), id));
        reclaim.accept(mount);
    }

    /** Returns whether a transaction may still publish a space. If not, its marker exists at every later version unless the transaction has committed. */
    public boolean contains(long mount, long id) {
        return spaces.contains(new Space(mount, id));
    }
}
