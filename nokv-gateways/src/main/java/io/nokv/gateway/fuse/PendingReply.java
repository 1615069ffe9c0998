package io.nokv.gateway.fuse;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * The reply that the kernel awaits for one request. A signal can <em>abandon</em> the request: the program then gets EINTR, while the work continues
 * until its next {@link #enter}. Thread-safe.
 */
final class PendingReply {
    /** The stage of the work, which determines what may abandon it. */
    enum Stage {
        /** It has changed nothing, so the program can repeat the call. */
        REPEATABLE,
        /** Only a fatal signal abandons it. Any change is made under the lock of its file, which orders it before later ones. */
        KILLABLE,
        /** Only a fatal signal abandons it, and later requests then wait for its outcome. */
        CHANGING,
        /** No program waits for it. It is abandoned when it stalls, because the kernel limits the number of such requests. */
        BACKGROUND,
        UNINTERRUPTIBLE
    }

    /** A request that has taken this long counts as stalled. Signals do not affect a faster one. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long EXIT_NANOS = TimeUnit.MINUTES.toNanos(1);

    final long unique;
    final int opcode;
    /** The id of the calling thread, or 0 if it is in another PID namespace. */
    final int thread;
    private final long startNanos = System.nanoTime();
    private Stage stage = Stage.UNINTERRUPTIBLE;
    private boolean ignoresSignals;
    private boolean isAnswered;
    private boolean isAbandoned;
    private boolean isDetached;
    /** Used only by the thread of the request. */
    private final Deque<Cleanup> cleanups = new ArrayDeque<>(2);

    private record Cleanup(boolean isUndo, Runnable action) {}

    PendingReply(long unique, int opcode, int thread) {
        this.unique = unique;
        this.opcode = opcode;
        this.thread = thread;
    }

    /** @throws Errno.Refusal EINTR if the request has been abandoned */
    synchronized void enter(Stage next) {
        if (isAbandoned) {
            throw new Errno.Refusal(Errno.EINTR);
        }
        stage = next;
    }

    /** Makes the request uninterruptible in all stages. */
    synchronized void ignoreSignals() {
        ignoresSignals = true;
    }

    /** Registers an action that runs after the work if the kernel has not received its result. The latest action runs first. */
    void ifAbandoned(Runnable undo) {
        cleanups.push(new Cleanup(true, undo));
    }

    /** Works like {@link #ifAbandoned}, for an action that always runs. */
    void atEnd(Runnable action) {
        cleanups.push(new Cleanup(false, action));
    }

    /** Stops {@link #await} from waiting for this request. The kernel must then not cache a name from its reply. */
    synchronized void detach() {
        isDetached = true;
        notifyAll();
    }

    /** Waits until the reply has been sent. A request that may be waiting for the blob store is skipped once it has stalled. */
    synchronized void await() throws InterruptedException {
        while (!isDetached && !(isStalled() && Protocol.mayUseBlobs(opcode))) {
            TimeUnit.NANOSECONDS.timedWait(this, STALL_NANOS);
        }
    }

    long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    boolean isStalled() {
        return elapsedNanos() >= STALL_NANOS;
    }

    /** Returns whether this call has abandoned the request. {@code onChange} runs first if a change is in flight. */
    synchronized boolean abandonIfSignalled(Runnable onChange) {
        if (isAnswered || ignoresSignals || stage == Stage.UNINTERRUPTIBLE) {
            return false;
        }
        isAbandoned = stage == Stage.BACKGROUND || switch (Caller.of(thread)) {
            case WAITING -> false;
            case INTERRUPTED -> stage == Stage.REPEATABLE;
            case KILLED -> true;
            case EXITING -> opcode == Protocol.FLUSH && elapsedNanos() >= EXIT_NANOS;
        };
        isAnswered = isAbandoned;
        if (isAbandoned && stage == Stage.CHANGING) {
            onChange.run();
        }
        return isAbandoned;
    }

    /** Returns whether the caller must send the reply. It cannot be abandoned afterwards. */
    synchronized boolean claim() {
        isAnswered = true;
        return !isAbandoned;
    }

    /** Runs the registered actions. */
    void end() {
        detach();
        boolean wasSent = claim();
        for (Cleanup cleanup : cleanups) {
            if (!wasSent || !cleanup.isUndo) {
                cleanup.action.run();
            }
        }
    }
}
