package io.nokv.sim.cluster;

import java.util.stream.Stream;

/** The kinds of calls between nodes, by the first byte of their requests. */
enum NodeCall {
    LOCATE(1), TIMESTAMPS(2), STATUS(16), RESOLVE(17), COMMIT(18), PREWRITE(19), GET(20), SCAN(21), CHANGED_KEYS(22),
    CHANGES(23), NEWS(24), CLAIM(25), REPORT_HOLDS(26), OLDEST_LOCK(27), STAGE(31), DECISION(32), READ_RANGES(41),
    FRAGMENT(42), FRAGMENTS(43), POSITIONS(44), SHARING_FRAGMENTS(45),
    FILTERED_CHANGES(34), FILTERED_NEWS(35), CATCH_UP(48),
    EXPORT_VERSIONS(57), EXPORT_CHANGES(58), SURVEY(100), ROW_LOCKS(101), HELD_LOCKS(102), RECLAIM(103),
    WRITE_SLICES(104),
    ERASE(105), STATUSES(110), LAST_CHANGES(111), RELAYED_COMMIT(112), DIRECTORY_LEASES(120), OTHER(-1);

    private static final NodeCall[] ALL = values();

    private final int id;

    NodeCall(int id) {
        this.id = id;
    }

    static NodeCall of(byte[] request) {
        return Stream.of(ALL).filter(call -> call.id == request[0]).findFirst().orElse(OTHER);
    }
}
