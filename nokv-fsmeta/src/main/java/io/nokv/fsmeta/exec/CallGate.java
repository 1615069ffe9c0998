package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The checks that every call of an executor passes. It also turns the failures of the store into those of the namespace. Thread-safe. */
final class CallGate {
    private final NamespaceParts parts;
    private final NamespaceStartup startup;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean isBackup;

    CallGate(NamespaceParts parts, NamespaceStartup startup) {
        this.parts = parts;
        this.startup = startup;
    }

    /** Runs a call that changes nothing. */
    <T extends @Nullable Object> T call(Supplier<T> action) {
        if (closed.get()) {
            throw new NamespaceException(Reason.CLOSED, "the namespace is closed");
        }
        parts.ports.scheduler().noteCall();
        try {
            return action.get();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    /** Runs a call that reads a mount at {@code version}, or at the latest version for 0. */
    <T extends @Nullable Object> T read(String mount, long version, Function<NamespaceReads, T> action) {
        return call(() -> action.apply(parts.mounts.reads(parts.viewAt(version), mount)));
    }

    /** Runs a call that writes or watches. */
    <T extends @Nullable Object> T change(Supplier<T> action) {
        if (isBackup) {
            throw new NamespaceException(Reason.READ_ONLY, "cannot change or watch a backup; restore it first");
        }
        if (parts.runner.isReadOnly()) {
            throw new NamespaceException(Reason.READ_ONLY,
                    "cannot write or watch on this read-only port; connect to the main gRPC or SQL port of a node");
        }
        return call(() -> {
            finishStartup();
            return action.get();
        });
    }

    /** Rejects all later changes, because the store is a backup. */
    void serveAsBackup() {
        isBackup = true;
    }

    boolean isReadOnly() {
        return isBackup || parts.runner.isReadOnly();
    }

    /** Does what must precede the first write; see {@link NamespaceStartup#finish}. */
    void finishStartup() {
        startup.finish();
        parts.restoreCompletion.diverge();
    }

    /** Rejects all later calls. Returns false if the gate was closed already. */
    boolean close() {
        return !closed.getAndSet(true);
    }
}
