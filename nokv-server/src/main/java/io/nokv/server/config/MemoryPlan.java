package io.nokv.server.config;

import io.nokv.base.memory.ServerMemory;
import java.util.List;
import java.util.Map;

/**
 * How the memory of a server is divided. The resident size of the process stays below the whole: what is not heap is the code of
 * Java and of the statements, buffers of connections, and what the virtual machine needs for itself.
 *
 * @param heapBytes of the Java heap, which has caches, memtables and what statements work with
 * @param directBytes of buffers outside of the heap
 * @param memtableBytes as in {@link NokvConfig.EngineSection}
 * @param blockCacheBytes the same
 * @param rowCacheBytes the same
 */
public record MemoryPlan(long heapBytes, long directBytes, long memtableBytes, long blockCacheBytes,
        long rowCacheBytes) {
    private static final long MIB = 1L << 20;
    /** Classes, compiled code, threads and the virtual machine. */
    private static final long FIXED = 224 * MIB;
    /** What the heap has besides caches, memtables and the rows of statements, with room to work. */
    public static final long PROGRAM = 128 * MIB;
    /** The part of the heap that does not grow with it: classes, the SQL engine and the engine's buffers. */
    private static final long FIXED_HEAP = 64 * MIB;
    private static final long MOST_CACHE = 64L << 30;
    private static final int CODE_CACHE_MIB = 64;
    /** With less direct memory, outgoing messages wait on the heap: a leader holds a copy of a large Raft entry for each follower. */
    private static final long DIRECT_FOR_MESSAGES = 256 * MIB;

    /** Of a process that may take {@code memory} bytes, at least 512 MiB. */
    public static MemoryPlan of(long memory) {
        long direct = Math.max(32 * MIB, memory / 16 / MIB * MIB);
        // The collector's tables are a twentieth of the heap.
        long heap = (memory - FIXED - direct) * 19 / 20 / MIB * MIB;
        long forCaches = heap - PROGRAM;
        return new MemoryPlan(heap, direct, Math.clamp(heap / 32 / MIB * MIB, 4 * MIB, 64 * MIB),
                Math.min(forCaches / 4 / MIB * MIB, MOST_CACHE), Math.min(forCaches / 16 / MIB * MIB, MOST_CACHE));
    }

    /** Returns the memory budget of a server in this process. A small heap has no room for the same share as a large one. */
    public static ServerMemory budgetOfProcess() {
        long heap = Runtime.getRuntime().maxMemory();
        return ServerMemory.ofHeap(Math.max(heap / 2, heap - FIXED_HEAP));
    }

    /** The sizes of the store, by their names in {@link NokvConfig.EngineSection}. */
    Map<String, Long> engine() {
        return Map.of("memtableBytes", memtableBytes, "blockCacheBytes", blockCacheBytes, "rowCacheBytes",
                rowCacheBytes);
    }

    /** For the Java virtual machine of the server. */
    public List<String> jvmOptions() {
        // Caches, memtables and sorted rows live long and may be 7 tenths of the heap.
        return List.of("-Xmx" + heapBytes / MIB + "m", "-XX:NewRatio=4",
                "-XX:MaxDirectMemorySize=" + directBytes / MIB + "m",
                "-Dio.netty.maxDirectMemory=" + directBytes / 2,
                "-Dio.grpc.netty.shaded.io.netty.maxDirectMemory=" + directBytes / 2,
                "-Dio.netty.noPreferDirect=" + (directBytes < DIRECT_FOR_MESSAGES),
                "-XX:ReservedCodeCacheSize=" + CODE_CACHE_MIB + "m");
    }
}
