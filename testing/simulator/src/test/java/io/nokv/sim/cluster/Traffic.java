package io.nokv.sim.cluster;

import io.nokv.base.codec.ByteReader;
import io.nokv.sim.cluster.SimCalls.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The messages between nodes during an interval. A node's calls to its own regions are not messages.
 *
 * @param raftMessages the number of Raft messages
 */
record Traffic(List<Call> calls, long raftMessages) {
    /** The ids of the calls whose requests begin with the id of the only region that serves them. */
    private static final Set<Integer> FOR_ONE_REGION = Set.of(2, 16, 17, 18, 19, 20, 21, 22, 25, 26, 31, 32, 41, 42, 56,
            57, 58, 59, 60, 63, 101, 103, 110, 111, 112);

    /**
     * One request and its response.
     *
     * @param id the first byte of the request, which distinguishes the calls of the kind {@code OTHER}
     * @param region the region that serves the call, or 0 if the call is for a node
     */
    record Call(long caller, long callee, int id, NodeCall kind, long region) {}

    /** Runs {@code work} on the driver, and returns the messages that any node sent meanwhile. */
    static Traffic during(SimulatedCluster cluster, Runnable work) {
        List<Call> calls = new ArrayList<>();
        long[] raftMessages = {0};
        Runnable stop = cluster.calls().observe(message -> {
            if (message.isRequest(message.call())) {
                calls.add(callOf(message));
            }
        });
        cluster.world().net().observe((_, _) -> raftMessages[0]++);
        try {
            work.run();
        } finally {
            stop.run();
            cluster.world().net().observe((_, _) -> {});
        }
        return new Traffic(List.copyOf(calls), raftMessages[0]);
    }

    private static Call callOf(Message message) {
        ByteReader in = new ByteReader(message.request());
        int id = in.u8();
        return new Call(message.caller(), message.callee(), id, message.call(),
                FOR_ONE_REGION.contains(id) ? in.varint() : 0);
    }

    /** Returns only the matching calls, for example to exclude background work. */
    Traffic only(Predicate<Call> wanted) {
        return new Traffic(calls.stream().filter(wanted).toList(), raftMessages);
    }

    Map<NodeCall, Integer> byKind() {
        return calls.stream().collect(Collectors.toMap(Call::kind, _ -> 1, Integer::sum, TreeMap::new));
    }

    /** Returns the regions that were called, except for timestamps. */
    SortedSet<Long> regions() {
        return calls.stream().filter(call -> call.region != 0 && call.kind != NodeCall.TIMESTAMPS).map(Call::region)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the nodes that were called, except for timestamps. */
    SortedSet<Long> callees() {
        return calls.stream().filter(call -> call.kind != NodeCall.TIMESTAMPS).map(Call::callee)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
