package io.nokv.sim.world;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The CPU of one process: a single core with a first-come, first-served queue. A step of a flow occupies it for the step's service time, during
 * which the process's other flows wait and other processes go on. The step's effects take place when it begins.
 */
public final class SimProcessor {
    /** The source of service times. */
    public interface ServiceTime {
        /** Runs {@code step}, a step of the flow named {@code flow}, and returns the nanoseconds that it occupies the CPU. */
        long of(String flow, Runnable step);
    }

    private final World world;
    private final ServiceTime serviceTime;
    private final Queue<Flow> queue = new ArrayDeque<>();
    private boolean occupied;
    private long extraNanos;
    private long busyNanos;

    SimProcessor(World world, ServiceTime serviceTime) {
        this.world = world;
        this.serviceTime = serviceTime;
    }

    /** Returns the sum of all service times so far. */
    public long busyNanos() {
        return busyNanos;
    }

    /** Adds the cost of work that is not simulated, such as a socket call, to the current step or else to the next one. */
    public void charge(long nanos) {
        extraNanos += nanos;
    }

    /** Returns whether {@code flow} gets the CPU now. Otherwise it is queued. */
    boolean admit(Flow flow) {
        if (occupied) {
            queue.add(flow);
            return false;
        }
        occupied = true;
        return true;
    }

    /** Runs one step of an admitted flow. */
    void run(Flow flow) {
        long nanos = serviceTime.of(flow.name, flow::resume) + extraNanos;
        extraNanos = 0;
        busyNanos += nanos;
        world.inline(flow.node, nanos, this::release);
    }

    private void release() {
        Flow next = queue.poll();
        occupied = next != null;
        if (next != null) {
            world.dispatch(next);
        }
    }
}
