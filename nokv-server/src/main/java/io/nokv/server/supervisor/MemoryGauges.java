package io.nokv.server.supervisor;

import io.nokv.base.memory.ServerMemory;

/** The statistics group {@code nokv_memory}: the size of the memory budget, and the bytes that are reserved in it and in each of its pools. */
record MemoryGauges(long limitBytes, long usedBytes, long operatorBytes, long rowBytes, long requestBytes,
        long responseBytes, long transactionBytes, long sessionBytes, long prefetchBytes) {

    static MemoryGauges of(ServerMemory memory) {
        return new MemoryGauges(memory.total().limitBytes(), memory.total().usedBytes(), memory.operators().usedBytes(),
                memory.rows().usedBytes(), memory.requests().usedBytes(), memory.responses().usedBytes(),
                memory.transactions().usedBytes(), memory.sessions().usedBytes(), memory.prefetches().usedBytes());
    }
}
