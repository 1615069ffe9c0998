package io.nokv.control.heartbeat;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.rpc.Patience;

/** The pause of one periodic task, which any thread can cut short. */
public final class Alarm {
    private final Scheduler scheduler;
    private volatile Promise<Boolean> rung;

    public Alarm(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.rung = scheduler.promise();
    }

    /** Ends the current pause, or the next one. Does not wait. */
    public void ring() {
        rung.complete(true);
    }

    /** Pauses for {@code nanos} or until the alarm rings. Returns whether it rang. */
    public boolean pause(long nanos) {
        // Each pause leaves a listener on the promise, so the promise is replaced every time.
        Promise<Boolean> current = rung;
        Patience.await(scheduler, current, nanos);
        rung = scheduler.promise();
        return !current.complete(false);
    }
}
