package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.client.lease.LeaseHost;
import io.nokv.fsmeta.client.lease.NameLoan;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The names of leased directories that the kernel caches. The calling thread installs a name after the reply, without a lock that an invalidation would
 * wait for. Its next request proves that it has done so. Thread-safe.
 *
 * <p>The kernel does not cache the names of files. It would keep their time when it moves one into a directory that has no lease.
 */
final class KernelNames implements LeaseHost {
    /** A loan, and the request whose reply has it. */
    private record Reply(long unique, NameLoan loan) {}

    /** Null until the file system is mounted. No lease is requested before that. */
    private volatile @Nullable KernelMount kernel;
    /** The latest loan of each calling thread, until it is settled. */
    private final Map<Integer, Reply> unsettled = new ConcurrentHashMap<>();

    void attach(KernelMount mounted) {
        kernel = mounted;
    }

    private KernelMount kernel() {
        return Objects.requireNonNull(kernel);
    }

    /** Returns whether the kernel can expire a name. Evicting it instead would make getcwd(3) fail in that directory. */
    boolean takesLoans() {
        return kernel().canExpireNames();
    }

    /** Passes a loan to the reply of a request, and returns for how long the kernel may cache the name. */
    Duration lend(Request r, @Nullable NameLoan loan) {
        if (loan == null) {
            return Duration.ZERO;
        }
        r.reply().atEnd(loan::sent);
        if (r.reply().thread != 0) {
            unsettled.put(r.reply().thread, new Reply(r.unique(), loan));
        }
        return Duration.ofNanos(loan.nanos());
    }

    /** Records a request. The kernel numbers them in ascending order. */
    void received(Request r) {
        Reply earlier = unsettled.isEmpty() ? null : unsettled.get(r.reply().thread);
        if (earlier != null && earlier.unique < r.unique()) {
            earlier.loan.installed();
            unsettled.remove(r.reply().thread, earlier);
        }
    }

    /** Frees the records of threads that have sent no further request. */
    void sweep() {
        unsettled.values().removeIf(reply -> reply.loan.isSettled());
    }

    @Override
    public long nanos() {
        return Linux.bootNanos();
    }

    @Override
    public void execute(Runnable task) {
        kernel().runLater(task);
    }

    @Override
    public void sleep(long nanos) {
        LockSupport.parkNanos(nanos);
    }

    @Override
    public void expire(long parent, FileName name) {
        kernel().forgetName(parent, name.bytes(), false);
    }

    @Override
    public void expireAttributes(long directory) {
        kernel().forgetInode(directory, false);
    }
}
