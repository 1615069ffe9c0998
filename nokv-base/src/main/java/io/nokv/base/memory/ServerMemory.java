package io.nokv.base.memory;

/**
 * The memory budget of one server, and its pools. The limits of the pools add up to more than the budget, but no pool can take all of it. Sessions,
 * transactions and prefetches have a common limit, so that they leave a share to running statements. Thread-safe.
 *
 * @param total the whole budget
 * @param operators the rows that statements sort, group and join
 * @param rows the values and rows that statements are computing, and the work of the planner
 * @param requests the messages of clients, from their arrival until they are processed
 * @param responses the responses, from their encoding until the client has read them
 * @param transactions write buffers, savepoints and row locks
 * @param sessions temporary tables, prepared statements, cached plans, cursors and settings
 * @param prefetches the rows that open queries and transactions have fetched from other nodes
 */
public record ServerMemory(MemoryPool total, MemoryPool operators, MemoryPool rows, MemoryPool requests,
        MemoryPool responses, MemoryPool transactions, MemoryPool sessions, MemoryPool prefetches) {

    /** Returns a budget of three eighths of the heap. The rest is for caches, memtables and the program. */
    public static ServerMemory ofHeap(long heapBytes) {
        long quarter = heapBytes / 4;
        MemoryPool total = new MemoryPool("requests of clients", heapBytes / 8 * 3);
        MemoryPool idle = total.child("sessions and transactions", heapBytes / 16 * 5);
        return new ServerMemory(total, total.child("sorting, grouping and joining", quarter),
                total.child("the rows and values of running statements", quarter), total.child("requests", quarter),
                total.child("responses", quarter), idle.child("the writes and locks of open transactions", quarter),
                idle.child("temporary tables, prepared statements, cursors and settings", heapBytes / 16 * 3),
                idle.child("prefetched rows", heapBytes / 8));
    }

    /** Returns a budget that only counts. */
    public static ServerMemory unlimited() {
        return ofHeap(MemoryPool.UNLIMITED);
    }
}
