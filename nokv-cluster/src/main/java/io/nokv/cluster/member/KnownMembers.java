package io.nokv.cluster.member;

import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.raft.region.RegionDescriptor;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The states of a cluster's members as one stopped node has stored them. Its replicas may be behind, so the nodes of a
 * {@link ClusterMigration} exchange these.
 *
 * @param removed the members that have left for good
 * @param reserved the ids that are kept for a node which has not joined yet
 * @param withData the members that have a data directory or a replica
 */
public record KnownMembers(Set<Long> removed, Set<Long> reserved, Set<Long> withData) {
    static KnownMembers of(MemberList rows, List<RegionDescriptor> regions) {
        KnownMembers known = new KnownMembers(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        for (Member member : rows.byId().values()) {
            // A new node can take the id of one that was lost in a recovery.
            if (member.isRemoved() && !member.isVacant()) {
                known.removed.add(member.id());
            } else {
                (member.isVacant() || member.directory().isEmpty() ? known.reserved : known.withData).add(member.id());
            }
        }
        regions.forEach(region -> region.peers().forEach(peer -> known.withData.add(peer.storeId())));
        return known;
    }

    /** Returns whether the nodes together know that a member has no directory to migrate. A member never returns to an earlier state. */
    static boolean isAbsent(long id, List<KnownMembers> all) {
        return isRemoved(id, all) || (all.stream().anyMatch(known -> known.reserved.contains(id))
                && all.stream().noneMatch(known -> known.withData.contains(id)));
    }

    static boolean isRemoved(long id, List<KnownMembers> all) {
        return all.stream().anyMatch(known -> known.removed.contains(id));
    }
}
