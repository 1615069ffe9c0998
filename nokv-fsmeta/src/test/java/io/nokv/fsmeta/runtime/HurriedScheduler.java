package io.nokv.fsmeta.runtime;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.Waiter;
import io.nokv.base.system.ThreadScheduler;
import java.util.function.Supplier;

/** A scheduler on real threads whose timers can be shortened, so that a test of an outage need not wait for its deadlines. Thread-safe. */
final class HurriedScheduler implements Scheduler, AutoCloseable {
    private static final int SPEED_UP = 20;

    private final ThreadScheduler threads = new ThreadScheduler(1);
    private volatile boolean hurries;

    /** Sets whether new timers are shortened. They must not be while the database is expected to respond in time. */
    void hurry(boolean shortens) {
        hurries = shortens;
    }

    @Override
    public void execute(String name, Runnable work) {
        threads.execute(name, work);
    }

    @Override
    public Timer after(long delayNanos, String name, Runnable work) {
        return threads.after(hurries ? delayNanos / SPEED_UP : delayNanos, name, work);
    }

    @Override
    public <T> Promise<T> offload(String name, Supplier<T> job) {
        return threads.offload(name, job);
    }

    @Override
    public Waiter currentWaiter() {
        return threads.currentWaiter();
    }

    @Override
    public void close() {
        threads.close();
    }
}
