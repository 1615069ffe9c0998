package io.nokv.base.port;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.vfs.Vfs;

/** The world of one node, handed down from the composition root. None is null. */
public record Ports(Clock clock, Entropy entropy, Scheduler scheduler, Vfs vfs, ServerMemory memory,
        AdmissionControl admission) {

    /** Creates ports without admission control. */
    public Ports(Clock clock, Entropy entropy, Scheduler scheduler, Vfs vfs, ServerMemory memory) {
        this(clock, entropy, scheduler, vfs, memory, AdmissionControl.NONE);
    }
    /** Creates ports whose memory budget has no limit. To keep a server's budget, derive ports with {@link #withClock} or {@link #withVfs}. */
    public Ports(Clock clock, Entropy entropy, Scheduler scheduler, Vfs vfs) {
        this(clock, entropy, scheduler, vfs, ServerMemory.unlimited());
    }

    public Ports withClock(Clock other) {
        return new Ports(other, entropy, scheduler, vfs, memory, admission);
    }

    public Ports withVfs(Vfs other) {
        return new Ports(clock, entropy, scheduler, other, memory, admission);
    }
}
