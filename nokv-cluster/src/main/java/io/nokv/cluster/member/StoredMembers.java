package io.nokv.cluster.member;

import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The members of a cluster as the data directory of a stopped node records them. */
final class StoredMembers {
    private StoredMembers() {}

    /** Returns the rows of the node's replica of the root region. They are empty if it has none. */
    static MemberList rows(Engine engine) {
        return MemberList.read(range -> ReplicaCopy.localRows(engine, range));
    }

    /** Returns the addresses of the other nodes that store data, by id. The configuration overrides a stored address. */
    static SortedMap<Long, String> others(NodeIdentity identity, MemberList rows, NodeSettings settings) {
        SortedMap<Long, String> others = new TreeMap<>(identity.members());
        for (Member member : rows.byId().values()) {
            if (member.isRemoved() || member.state() == Member.State.GATEWAY) {
                others.remove(member.id());
            } else {
                others.put(member.id(), member.address());
            }
        }
        others.remove(identity.node());
        Map<Long, String> configured = settings.members();
        others.replaceAll(configured::getOrDefault);
        return others;
    }
}
