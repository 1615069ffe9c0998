package io.nokv.sim.world;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.AdmissionControl;
import io.nokv.base.port.AdmissionQueue;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import java.util.ArrayList;
import java.util.List;

/** One life of one process: from {@link World#boot} until {@link #kill} or the end of the run. */
public final class SimNode {
    private final World world;
    private final String name;
    private final int life;
    private final SimClock clock;
    private final SimEntropy entropy;
    private final SimScheduler scheduler;
    private final Vfs vfs;
    private final SimProcessor processor;
    private final List<Runnable> onKill = new ArrayList<>();
    private AdmissionControl admission = AdmissionControl.NONE;
    private boolean alive = true;
    private boolean frozen;

    SimNode(World world, String name, int life, SimClock clock, SimEntropy entropy, Vfs vfs, SimProcessor processor) {
        this.world = world;
        this.name = name;
        this.life = life;
        this.clock = clock;
        this.entropy = entropy;
        this.scheduler = new SimScheduler(world, this, entropy.fork("scheduler"));
        this.vfs = vfs;
        this.processor = processor;
    }

    /** Process name and life: {@code db.2}. */
    public String name() {
        return name;
    }

    /** 1 for the first. */
    public int life() {
        return life;
    }

    public SimClock clock() {
        return clock;
    }

    public SimEntropy entropy() {
        return entropy;
    }

    public SimScheduler scheduler() {
        return scheduler;
    }

    /** Returns the CPU of this process, or null unless the world {@linkplain World#useQueues uses queues}. */
    public SimProcessor processor() {
        return processor;
    }

    /** What the production code of this process gets. */
    public Ports ports() {
        return ports(vfs);
    }

    /** The same with another disk, for a wrapper that needs this node's scheduler. */
    public Ports ports(Vfs disk) {
        return new Ports(clock, entropy, scheduler, disk, ServerMemory.unlimited(), admission);
    }

    /** Gives the ports that are created from now on the admission control of a cluster's node, and returns it. */
    public AdmissionQueue controlAdmission() {
        AdmissionQueue queue = new AdmissionQueue(clock, scheduler);
        admission = queue;
        return queue;
    }

    public boolean isAlive() {
        return alive;
    }

    /** Flows that have not ended, parked ones included. */
    public int liveFlows() {
        return world.liveFlows(this);
    }

    /**
     * Stops the process where it stands, as SIGSTOP or a long collection does: none of its flows takes a step until {@link
     * #thaw}. Time goes on: messages and timers that come due meanwhile wait. For callers outside of this node.
     */
    public void freeze() {
        if (alive && !frozen) {
            frozen = true;
            world.freeze(this);
        }
    }

    /** Lets the process go on; everything that waited for that can run now. */
    public void thaw() {
        if (frozen) {
            frozen = false;
            world.thaw(this);
        }
    }

    /** Runs {@code action}, which must not wait, when the process is killed. */
    public void whenKilled(Runnable action) {
        onKill.add(action);
    }

    public boolean isFrozen() {
        return frozen;
    }

    /**
     * Ends the process as {@code kill -9} does: none of its flows takes another step, none of its timers fires. Does not
     * return when called from one of its own flows. What becomes of its disk is the caller's to say.
     */
    public void kill() {
        if (alive) {
            alive = false;
            onKill.forEach(Runnable::run);
            world.kill(this);
        }
    }
}
