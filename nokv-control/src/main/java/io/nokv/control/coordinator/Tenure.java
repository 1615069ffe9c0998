package io.nokv.control.coordinator;

import io.nokv.base.port.Ports;
import io.nokv.control.heartbeat.Alarm;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lifetime of one coordinator, and the waits that end with it. Thread-safe. */
final class Tenure {
    private static final int POLLS_PER_PERIOD = 10;

    private final Ports ports;
    private final long pollNanos;
    private final Alarm alarm;
    private volatile boolean over;

    Tenure(Ports ports, CoordinatorOptions options) {
        this.ports = ports;
        this.pollNanos = options.periodNanos() / POLLS_PER_PERIOD;
        this.alarm = new Alarm(ports.scheduler());
    }

    boolean isOver() {
        return over;
    }

    void end() {
        over = true;
        alarm.ring();
    }

    /** Starts a scheduling round soon. */
    void reschedule() {
        alarm.ring();
    }

    /** Pauses the scheduling task. Returns whether a round was requested. */
    boolean pause(long nanos) {
        return alarm.pause(nanos);
    }

    /** Polls until {@code outcome} returns an answer. Returns the result of {@code onTimeout} after {@code nanos}, or NotLeader if the tenure ends. */
    Answer await(long nanos, Supplier<@Nullable Answer> outcome, Supplier<Answer> onTimeout) {
        long end = ports.clock().monotonicNanos() + nanos;
        while (!over) {
            Answer answer = outcome.get();
            if (answer != null) {
                return answer;
            }
            if (ports.clock().monotonicNanos() - end >= 0) {
                return onTimeout.get();
            }
            ports.scheduler().pause(pollNanos);
        }
        return new Answer.NotLeader();
    }
}
