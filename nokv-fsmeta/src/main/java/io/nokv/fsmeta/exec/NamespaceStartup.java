package io.nokv.fsmeta.exec;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.change.AclConversion;
import io.nokv.fsmeta.exec.mount.LegacyConversion;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.session.RecoverySessions;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Converts the rows of earlier releases, completes the restore of a backup, and resumes background work when a namespace opens. Thread-safe. */
final class NamespaceStartup {
    private final NamespaceParts parts;
    private final AtomicReference<@Nullable Runnable> delayedStart = new AtomicReference<>();

    NamespaceStartup(NamespaceParts parts) {
        this.parts = parts;
    }

    void resume() {
        parts.storedHolds.register();
        parts.policies.addWorkers(parts);
        Runnable start = () -> {
            convert();
            parts.policies.start(parts);
        };
        try {
            start.run();
        } catch (NokvException e) {
            if (e.code() != FailureCode.NO_SPACE) {
                throw e;
            }
            // Reads work on the rows of an earlier release. The first change converts them.
            delayedStart.set(start);
            return;
        }
        parts.policies.awaitRecovery(parts);
    }

    private void convert() {
        LegacyConversion.run(parts.runner, parts.attempts, parts.mounts,
                mount -> AclConversion.run(parts.attempts, mount));
        parts.restoreCompletion.run();
        if (parts.asyncLeader != ReadViews.ALWAYS_DURABLE) {
            RecoverySessions.begin(parts.runner, parts.attempts, parts.mounts, parts.changeSets.liveSessions,
                    parts.ports.clock().wallMillis());
        }
    }

    /** Repeats a conversion that failed on a full disk. No change may commit before it has succeeded. */
    void finish() {
        if (delayedStart.get() != null) {
            convert();
            Runnable start = delayedStart.getAndSet(null);
            try {
                if (start != null) {
                    start.run();
                }
            } catch (RuntimeException e) {
                delayedStart.set(start);
                throw e;
            }
        }
    }
}
