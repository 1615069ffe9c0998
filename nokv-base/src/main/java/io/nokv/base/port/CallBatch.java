package io.nokv.base.port;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls that have arrived together, and that one task runs in turn. They share a read version, one wait for durability and one reply.
 *
 * <p>A call never waits for a slow neighbor. Code that is about to block calls {@link #leave}, as {@link Promise#await} does. The running call then
 * keeps its task and continues alone, and a new task takes over the rest of the batch. Only one task owns a batch at a time, so it needs no lock.
 *
 * <p>The static methods refer to the call that the current task is running. Outside a batch they share and defer nothing.
 */
public final class CallBatch {
    /** Bounds how long a call waits for its turn, and lets a large message use several cores. */
    public static final int MAX_CALLS = 32;

    private static final ScopedValue<Turn> CURRENT = ScopedValue.newInstance();

    /** A call of a batch. */
    public interface Call {
        /** Computes the result, and keeps it for {@link #finish}. */
        void run();

        /**
         * Queues the reply.
         *
         * @param failure replaces the result if the {@linkplain #defer deferred wait} has failed
         */
        void finish(@Nullable Throwable failure);
    }

    /** The state of a call from its start to its reply. */
    private static final class Turn implements Runnable {
        private final CallBatch batch;
        private final Call call;
        private boolean isAlone;
        private boolean staysInBatch;
        private boolean hasReadVersion;
        private @Nullable Runnable deferred;

        Turn(CallBatch batch, Call call) {
            this.batch = batch;
            this.call = call;
        }

        @Override
        public void run() {
            try {
                call.run();
            } catch (RuntimeException | Error e) {
                leave();
                throw e;
            }
        }

        void leave() {
            if (!isAlone) {
                isAlone = true;
                if (batch.calls.hasNext() || !batch.ran.isEmpty() || !batch.endActions.isEmpty()) {
                    batch.tasks.execute(batch::proceed);
                }
            }
        }

        void finish() {
            Throwable failure = null;
            try {
                if (deferred != null) {
                    deferred.run();
                }
            } catch (RuntimeException | Error e) {
                failure = e;
            }
            call.finish(failure);
        }
    }

    private final Iterator<? extends Call> calls;
    private final Executor tasks;
    private final Runnable sendReplies;
    private final List<Turn> ran = new ArrayList<>();
    private final List<Runnable> endActions = new ArrayList<>(0);
    private long readVersion;
    private @Nullable RuntimeException readVersionFailure;

    private CallBatch(List<? extends Call> calls, Executor tasks, Runnable sendReplies) {
        this.calls = calls.iterator();
        this.tasks = tasks;
        this.sendReplies = sendReplies;
    }

    /**
     * Runs calls on the current task. It may return before all have ended.
     *
     * @param calls must all have arrived, so that a version requested from now on is recent enough for each
     * @param tasks starts the task that takes over the batch; it must neither wait nor reject it
     * @param sendReplies sends the queued replies; it may be called by several tasks
     */
    public static void run(List<? extends Call> calls, Executor tasks, Runnable sendReplies) {
        new CallBatch(List.copyOf(calls), tasks, sendReplies).proceed();
    }

    private void proceed() {
        while (calls.hasNext()) {
            Turn turn = new Turn(this, calls.next());
            ScopedValue.where(CURRENT, turn).run(turn);
            if (turn.isAlone) {
                turn.finish();
                sendReplies.run();
                return;
            }
            ran.add(turn);
        }
        endActions.forEach(Runnable::run);
        if (!ran.isEmpty()) {
            // The first wait syncs the log for all commits.
            ran.forEach(Turn::finish);
            sendReplies.run();
        }
    }

    private static @Nullable Turn current() {
        Turn turn = CURRENT.isBound() ? CURRENT.get() : null;
        return turn == null || turn.isAlone ? null : turn;
    }

    /** Returns whether the current task is running a call that has not left its batch. */
    public static boolean isActive() {
        return current() != null;
    }

    /** Passes the rest of the batch to a new task, because the current call is about to block. */
    public static void leave() {
        Turn turn = current();
        if (turn != null && !turn.staysInBatch) {
            turn.leave();
        }
    }

    /** Runs a wait without leaving the batch. It must be one that the other calls would also need, and that does not depend on them. */
    public static <T> T waitTogether(Supplier<T> wait) {
        Turn turn = current();
        if (turn == null || turn.staysInBatch) {
            return wait.get();
        }
        turn.staysInBatch = true;
        try {
            return wait.get();
        } finally {
            turn.staysInBatch = false;
        }
    }

    /**
     * Returns the read version of the batch, which its first user requests from {@code source}. A failure of that request is shared too.
     *
     * @return 0 outside a batch, and if the call has had the version before: a second attempt needs a newer one
     */
    public static long readVersion(LongSupplier source) {
        Turn turn = current();
        if (turn == null || turn.hasReadVersion) {
            return 0;
        }
        turn.hasReadVersion = true;
        CallBatch batch = turn.batch;
        if (batch.readVersion == 0 && batch.readVersionFailure == null) {
            try {
                batch.readVersion = waitTogether(source::getAsLong);
            } catch (RuntimeException e) {
                batch.readVersionFailure = e;
            }
        }
        if (batch.readVersionFailure != null) {
            throw batch.readVersionFailure;
        }
        return batch.readVersion;
    }

    /** Runs {@code wait} before the reply to the current call: after the batch's last call if possible, and otherwise now. */
    public static void defer(Runnable wait) {
        Turn turn = current();
        if (turn == null || turn.deferred != null) {
            wait.run();
        } else {
            turn.deferred = wait;
        }
    }

    /**
     * Registers an action for the moment when every call of the batch has ended or left it. The action must not wait or fail.
     *
     * @return false, and registers nothing, unless further calls follow the current one
     */
    public static boolean afterLastCall(Runnable action) {
        Turn turn = current();
        if (turn == null || turn.staysInBatch || !turn.batch.calls.hasNext()) {
            return false;
        }
        turn.batch.endActions.add(action);
        return true;
    }
}
