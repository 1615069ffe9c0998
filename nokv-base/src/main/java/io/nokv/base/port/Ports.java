package io.nokv.base.port;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.vfs.Vfs;

/** The world of one node, handed down from the composition root. None is null. */
public record Ports(Clock clock, Entropy entropy, Scheduler scheduler, Vfs vfs, ServerMemory memory) {
    /** Creates ports whose memory budget has no limit. */
    public Ports(Clock clock, Entropy entropy, Scheduler scheduler, Vfs vfs) {
        this(clock, entropy, scheduler, vfs, ServerMemory.unlimited());
    }
}
