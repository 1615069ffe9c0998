package io.nokv.fsmeta.exec.quota;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How much is used below quota scopes and in whole mounts. Every directory counts in its own row what is charged in it; the
 * sums are kept here, in the memory of who changes those directories, so that a change writes nothing outside its directory
 * for them.
 *
 * <pre>
 * U row of a scope    the exact usage: an orderly end leaves it, the first change after that takes it back
 * G row of a scope    a grant: no more than this is used. Stands while changes go on; raised in steps, ahead of them
 * neither             the usage is summed over the directories when somebody needs it
 * </pre>
 *
 * After a crash the grant is taken for the usage, and the sum is only needed near the limit. A limit is compared with what
 * was committed and what commits under way may add, so it is never exceeded, and nothing is refused for what fails later.
 * Thread-safe.
 */
public final class UsageLedger {
    /** The part of a transaction in one mount. */
    public record Part(long mount, String name, long settingsVersion, QuotaConfig config) {
        /** Whether the transaction itself put the row of the mount. */
        boolean changesQuotas() {
            return config.mountRowVersion == 0;
        }
    }

    private static final int MOUNTS_AT_ONCE = 1_000;

    /** Stands for a commit that is known not to have been. */
    private static final CommitOutcome NOTHING = new CommitOutcome.Conflict(new byte[0]);

    private record Begun(MountUsage usage, MountUsage.Pending pending) {}

    private final TxnRunner runner;
    private final Ports ports;
    private final long openedAt;
    private final Attempts attempts;

    private final ConcurrentHashMap<Long, MountUsage> mounts = new ConcurrentHashMap<>();

    public UsageLedger(TxnRunner runner, Ports ports, long openedAt, Attempts attempts) {
        this.runner = runner;
        this.ports = ports;
        this.openedAt = openedAt;
        this.attempts = attempts;

    }

    public MountUsage of(long mount, String name) {
        MountUsage usage = mounts.get(mount);
        return (usage != null
                ? usage
                : mounts.computeIfAbsent(mount, m -> new MountUsage(runner, ports, openedAt, attempts, m, name)))
                .load();
    }

    /**
     * Commits a transaction that changes usage.
     *
     * @param parts by mount, so that no two commits wait for each other
     */
    public CommitOutcome commit(Txn txn, UsageChanges changes, List<Part> parts) {
        List<Begun> begun = new ArrayList<>(parts.size());
        CommitOutcome outcome = NOTHING;
        try {
            for (Part part : parts) {
                MountUsage usage = of(part.mount, part.name);
                MountUsage.Admission admission = usage.begin(changes.in(part.mount), part);
                if (admission.pending() == null) {
                    return new CommitOutcome.OutOfBounds(Keys.usage(part.mount, admission.fullScope()), Usage.BYTES);
                }
                begun.add(new Begun(usage, admission.pending()));
            }
            outcome = null;
            outcome = txn.commit();
            return outcome;
        } catch (NokvException e) {
            if (outcome == null && e.code() != FailureCode.UNKNOWN_OUTCOME) {
                outcome = NOTHING;
            }
            throw e;
        } finally {
            for (Begun part : begun) {
                part.usage.end(part.pending, outcome);
            }
        }
    }

    /** Commits a transaction that may change which directories have quotas, and no usage. */
    public CommitOutcome commitQuotas(Txn txn, long mount, String name) {
        if (txn.written(Keys.mount(mount)) == null) {
            return txn.commit();
        }
        QuotaConfig quotas = QuotaConfig.load(txn, mount, 0);
        // Loaded first, so that nothing can fail after the commit.
        MountUsage usage = of(mount, name);
        CommitOutcome outcome = txn.commit();
        if (outcome instanceof CommitOutcome.Committed committed) {
            usage.keep(quotas, committed.version());
        }
        return outcome;
    }

    /** Leaves the sums to who opens the namespace next; without them it would have to count. */
    public void writeDown() {
        List<Long> changed = mounts.keySet().stream().sorted().toList();
        for (int from = 0; from < changed.size(); from += MOUNTS_AT_ONCE) {
            List<Long> some = changed.subList(from, Math.min(changed.size(), from + MOUNTS_AT_ONCE));
            try {
                writeDown(some);
            } catch (NokvException | NamespaceException e) {
                // The store takes no more writes.
                return;
            }
        }
    }

    private void writeDown(List<Long> some) {
        Map<MountUsage, Map<Long, Usage>> exact = new LinkedHashMap<>();
        for (long mount : some) {
            Map<Long, Usage> unwritten = mounts.get(mount).unwritten();
            if (!unwritten.isEmpty()) {
                exact.put(mounts.get(mount), unwritten);
            }
        }
        if (!exact.isEmpty()) {
            attempts.run(txn -> {
                exact.forEach((mount, usage) -> mount.write(txn, usage));
                return null;
            });
            exact.forEach(MountUsage::written);
        }
    }
}
