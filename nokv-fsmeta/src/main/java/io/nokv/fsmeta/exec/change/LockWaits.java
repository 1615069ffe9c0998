package io.nokv.fsmeta.exec.change;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** Who waits for locks of files, and for whom. In the memory of whoever leads a mount. Thread-safe. */
public final class LockWaits {
    public record File(long mount, long inode) {}

    public record Owner(long mount, long session, long owner) {}

    private final Scheduler scheduler;
    /** Guards what follows; memory only. */
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<File, Set<Promise<Void>>> waiting = new HashMap<>();
    private final Map<Owner, Owner> blocked = new HashMap<>();
    private boolean closed;

    public LockWaits(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Completed when locks of the file are given up from now on. To be ended. CLOSED. */
    public Promise<Void> begin(File file) {
        Promise<Void> change = scheduler.promise();
        lock.lock();
        try {
            if (closed) {
                throw new NamespaceException(Reason.CLOSED, "the namespace is closed");
            }
            waiting.computeIfAbsent(file, _ -> new HashSet<>()).add(change);
        } finally {
            lock.unlock();
        }
        return change;
    }

    /** Notes that one waits for the other; false when that one waits for him, perhaps through more. */
    public boolean waitFor(Owner waiter, Owner other) {
        lock.lock();
        try {
            Set<Owner> passed = new HashSet<>();
            for (Owner at = other; at != null && passed.add(at); at = blocked.get(at)) {
                if (at.equals(waiter)) {
                    return false;
                }
            }
            blocked.put(waiter, other);
            return true;
        } finally {
            lock.unlock();
        }
    }

    public void end(File file, Promise<Void> change, Owner waiter) {
        lock.lock();
        try {
            blocked.remove(waiter);
            Set<Promise<Void>> of = waiting.get(file);
            if (of != null && of.remove(change) && of.isEmpty()) {
                waiting.remove(file);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Wakes all waiters in a mount, so that they read the locks again. */
    public void wakeAll(long mount) {
        List<File> files;
        lock.lock();
        try {
            files = waiting.keySet().stream().filter(file -> file.mount == mount).toList();
        } finally {
            lock.unlock();
        }
        files.forEach(this::changed);
    }

    /** Nobody waits any more. */
    public void close() {
        List<File> left;
        lock.lock();
        try {
            closed = true;
            left = List.copyOf(waiting.keySet());
        } finally {
            lock.unlock();
        }
        left.forEach(this::changed);
    }

    /** Locks of the file were given up. */
    void changed(File file) {
        Set<Promise<Void>> woken;
        lock.lock();
        try {
            woken = waiting.remove(file);
        } finally {
            lock.unlock();
        }
        if (woken != null) {
            woken.forEach(change -> change.complete(null));
        }
    }
}
