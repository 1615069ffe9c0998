package io.nokv.control.coordinator;

import io.nokv.control.members.Member;
import io.nokv.control.members.Member.State;
import io.nokv.control.members.MemberList;
import io.nokv.control.schedule.Scheduling;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Decides whether a node may join, and under which id. An id belongs to one data directory for ever. Runs inside {@link MemberTable#change}. */
final class Admission {
    /** Raft's limit for one region. */
    static final int MAX_REPLICAS = 64;

    private static final System.Logger LOG = System.getLogger(Admission.class.getName());

    private final MemberTable table;
    private final MemberReplacement replacement;
    private final LongPredicate hasRootReplica;

    Admission(MemberTable table, MemberReplacement replacement, LongPredicate hasRootReplica) {
        this.table = table;
        this.replacement = replacement;
        this.hasRootReplica = hasRootReplica;
    }

    /** See {@link MemberRequests#join}. */
    Answer join(MemberList all, String directory, String address, long wanted, State as) {
        Member known = all.byId().values().stream()
                .filter(member -> !directory.isEmpty() && member.directory().equals(directory)).findFirst()
                .orElse(null);
        if (known != null) {
            return rejoin(all, known, address, wanted, as);
        }
        Member claimed = wanted == 0
                ? all.find(member -> member.address().equals(address) && member.directory().isEmpty()).orElse(null)
                : Optional.ofNullable(all.get(wanted)).filter(member -> !member.isVacant()).orElse(null);
        Answer replaced = directory.isEmpty() ? null : replaceEmptiedDisk(all, claimed, directory, address, as);
        if (replaced != null) {
            return replaced;
        }
        if (claimed == null) {
            return add(all, new Member(wanted != 0 ? wanted : all.nextId(), address, directory, as));
        }
        if (claimed.isRemoved()) {
            return new Answer.Refused(
                    "node id " + wanted + " is not available: node " + wanted
                            + " was removed, and ids are never reused; join with another id");
        }
        if (!claimed.directory().isEmpty()) {
            return new Answer.Refused("node id " + wanted + " is in use: node " + wanted
                    + " has a different data directory. If that directory is lost, remove the node (nokv cluster remove "
                    + wanted + ") and join as a new node");
        }
        // A reserved place has no role yet, but a founder votes already.
        boolean takesRole = as != State.ACTIVE && !hasRootReplica.test(claimed.id());
        return update(all, takesRole ? claimed.with(as) : claimed, directory, address, as);
    }

    private Answer rejoin(MemberList all, Member known, String address, long wanted, State as) {
        if (known.isRemoved()) {
            return new Answer.Refused("node " + known.id()
                    + " was removed from the cluster; to join again, start it with an empty data directory, and it will "
                    + "get a new id");
        }
        // A machine that replaced its own lost disk still has the old id in its configuration.
        Member asked = all.get(wanted);
        boolean isHeir = asked != null && !asked.state().votes() && asked.address().equals(known.address());
        if (wanted != 0 && wanted != known.id() && !isHeir) {
            return new Answer.Refused(
                    "the joining node's data directory belongs to node " + known.id() + ", not to node " + wanted
                            + "; start it with node id " + known.id() + ", or use another data directory");
        }
        return update(all, known, known.directory(), address, as);
    }

    private Answer update(MemberList all, Member member, String directory, String address, State as) {
        if (as == State.GATEWAY && member.state() != State.GATEWAY && !member.state().departs()) {
            return new Answer.Refused("node " + member.id()
                    + " is a voting member and cannot become a gateway; remove it (nokv cluster remove " + member.id()
                    + ") and join with an empty data directory");
        }
        Member next = new Member(member.id(), address, directory, member.state(), member.note(), member.zone());
        return next.equals(all.get(member.id()))
                ? new Answer.Done(member.id())
                : addressTaken(all, next).orElseGet(() -> table.write(next));
    }

    private Answer add(MemberList all, Member member) {
        return addressTaken(all, member).or(() -> full(all)).orElseGet(() -> table.write(member));
    }

    private static Optional<Answer> addressTaken(MemberList all, Member member) {
        return all.find(other -> other.address().equals(member.address()) && other.id() != member.id())
                .map(other -> new Answer.Refused("node " + other.id() + " already has the address " + member.address()
                        + ". If its data directory is lost, remove it first: nokv cluster remove " + other.id()));
    }

    private Optional<Answer> full(MemberList all) {
        // One place stays free for a node that replaces another.
        return table.scheduling().replicas() == Scheduling.EVERY_NODE && all.present().size() >= MAX_REPLICAS - 1
                ? Optional.of(new Answer.Refused(
                        "cannot add a node: the cluster replicates every region to every node, "
                                + "which limits it to " + (MAX_REPLICAS - 1)
                                + " nodes; set a replication factor first: nokv cluster operators --replicas 3"))
                : Optional.empty();
    }

    /** Handles a member's machine that returns with an empty disk. Returns null if this is no such case, or an operator has to decide. */
    private @Nullable Answer replaceEmptiedDisk(MemberList all, @Nullable Member claimed, String directory,
            String address, State as) {
        Member before = all.present().stream().filter(member -> member.address().equals(address))
                .reduce((_, later) -> later).orElse(claimed);
        if (before == null || before.directory().isEmpty() || !before.address().equals(address)) {
            return null;
        }
        Member joined = new Member(all.nextId(), address, directory, as);
        if (before.state() == State.GATEWAY) {
            // It never voted, so it has lost no promise.
            return table.write(joined, before.with(State.REMOVED));
        }
        if (!replacement.isEnabled() || as == State.GATEWAY) {
            return null;
        }
        if (before.isRemoved()) {
            // Another member has its place, unless an even number votes.
            long voters = all.present().stream().filter(member -> member.state().votes()).count();
            return add(all, joined.with(voters % 2 == 0 ? State.ACTIVE : State.SPARE));
        }
        return replaceLost(all, before, joined);
    }

    /** The old disk may only be unmounted, so the new member waits until the old one counts as lost. */
    private Answer replaceLost(MemberList all, Member before, Member joined) {
        Member other = all.find(member -> member.state() == State.LOST).orElse(null);
        if (other != null) {
            return new Answer.Later(
                    "node " + other.id() + " is being replaced, and only one node can be replaced at a time");
        }
        if (!replacement.isLost(before.id())) {
            return new Answer.Later("node " + before.id()
                    + " has a different data directory. If it stays unreachable, this node will replace it in "
                    + replacement.timeLeft(before.id())
                    + ". If it is permanently lost, remove it now: nokv cluster remove " + before.id());
        }
        Member lost = replacement.asLost(before);
        boolean votes = before.state().votes();
        Member heir = joined.with(votes ? State.ACTIVE : State.SPARE, MemberReplacement.heirNote(lost));
        LOG.log(System.Logger.Level.INFO, "node {0} joins {1}", heir.id(), heir.note());
        return table.write(heir, votes ? lost : lost.with(State.REMOVED));
    }
}
