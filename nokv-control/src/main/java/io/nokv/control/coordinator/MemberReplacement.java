package io.nokv.control.coordinator;

import io.nokv.base.port.Clock;
import io.nokv.control.members.Member;
import io.nokv.control.members.Member.State;
import io.nokv.control.members.MemberList;
import io.nokv.control.schedule.ClusterView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Replaces members that have been silent for too long, one at a time, and completes departures. Thread-safe. */
final class MemberReplacement {
    private static final System.Logger LOG = System.getLogger(MemberReplacement.class.getName());

    private final MemberTable table;
    private final StoreRegistry stores;
    private final CoordinatorOptions options;
    private final Clock clock;

    MemberReplacement(MemberTable table, StoreRegistry stores, CoordinatorOptions options, Clock clock) {
        this.table = table;
        this.stores = stores;
        this.options = options;
        this.clock = clock;
    }

    boolean isEnabled() {
        return options.replaceAfterNanos() > 0;
    }

    boolean isLost(long id) {
        return isEnabled() && leftNanos(id) == 0;
    }

    private long leftNanos(long id) {
        return Math.max(0, options.silentNanos() + options.replaceAfterNanos() - stores.silentNanos(id));
    }

    /** Returns the time until a silent member is lost, for operators. */
    String timeLeft(long id) {
        return shown(leftNanos(id));
    }

    /** Returns {@code member} as a lost one, with the reason as its note. */
    Member asLost(Member member) {
        Instant since = Instant.ofEpochMilli(clock.wallMillis()).minusNanos(stores.silentNanos(member.id()))
                .truncatedTo(ChronoUnit.SECONDS);
        return member.with(State.LOST,
                "unreachable since " + since + ", for longer than " + shown(options.replaceAfterNanos()));
    }

    /** Returns the note of the member that replaces {@code lost}. */
    static String heirNote(Member lost) {
        return "in the place of node " + lost.id() + ", which was " + lost.note();
    }

    /** Makes the changes of member rows that are due. Waits. */
    void reconcile(ClusterView view) {
        for (Member member : table.members().present()) {
            if (member.state().departs() && view.isComplete() && hasDeparted(member, view)) {
                LOG.log(System.Logger.Level.INFO, "node {0} has no replica left and is removed from the cluster",
                        member.id());
                table.change(all -> member.equals(all.get(member.id()))
                        ? table.write(member.with(State.REMOVED))
                        : new Answer.Done(member.id()));
            }
        }
        if (isEnabled() || table.members().find(member -> member.state() == State.LOST).isPresent()) {
            table.change(all -> {
                replace(all);
                return new Answer.Done(0);
            });
        }
    }

    /** The view must have been taken after the member began to depart, so that no operator was still adding replicas to it. */
    private static boolean hasDeparted(Member member, ClusterView view) {
        return view.store(member.id()).state().departs()
                && view.regions().stream().allMatch(region -> region.descriptor().peerOn(member.id()) == null);
    }

    private void replace(MemberList all) {
        Member lost = all.find(member -> member.state() == State.LOST).orElse(null);
        if (lost != null && all.find(member -> isHeir(member, lost)).isPresent()) {
            return;
        }
        Member spare = liveSpare(all).orElse(null);
        if (lost != null && stores.isUp(lost.id())
                && all.find(other -> other.id() != lost.id() && other.address().equals(lost.address())).isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "node {0} is reachable again and will not be replaced", lost.id());
            table.write(lost.with(State.ACTIVE, ""));
            return;
        }
        Member due = lost != null ? lost : due(all).map(this::asLost).orElse(null);
        if (due != null && spare != null) {
            LOG.log(System.Logger.Level.INFO, "node {0} is {1}; replacing it with node {2}", due.id(), due.note(),
                    spare.id());
            table.write(due, spare.with(State.ACTIVE, heirNote(due)));
        }
    }

    private static boolean isHeir(Member member, Member lost) {
        return member.state().votes() && member.note().equals(heirNote(lost));
    }

    private Optional<Member> liveSpare(MemberList all) {
        return all.find(member -> member.state() == State.SPARE && stores.isUp(member.id()));
    }

    /** Returns the member to replace. A drained one is under maintenance and keeps its place; so do all while most are silent. */
    private Optional<Member> due(MemberList all) {
        List<Member> voters = all.present().stream()
                .filter(member -> member.state().votes() && !member.directory().isEmpty()).toList();
        return voters.stream().filter(member -> stores.isUp(member.id())).count() > voters.size() / 2
                ? voters.stream().filter(member -> member.state() == State.ACTIVE && isLost(member.id())).findFirst()
                : Optional.empty();
    }

    /** Returns what operators should know about a member; empty if it is in order. */
    String noteOf(Member member) {
        if (member.state() == State.LOST) {
            return member.note() + "; another node is replacing it";
        }
        if (stores.silentNanos(member.id()) < options.outageNanos()) {
            return member.note();
        }
        String silence = "unreachable for " + shown(stores.silentNanos(member.id()));
        if (!isEnabled() || !member.state().votes()) {
            return silence;
        }
        return silence + liveSpare(table.members()).map(spare -> member.state() == State.ACTIVE
                ? "; node " + spare.id() + " will replace it in " + timeLeft(member.id())
                : "; it is drained and will not be replaced").orElse("; there is no spare node to replace it");
    }

    private static String shown(long nanos) {
        Duration duration = Duration.ofNanos(nanos);
        return duration.toMinutes() >= 10 ? duration.toMinutes() + " min" : duration.toSeconds() + " s";
    }
}
