package io.nokv.control.coordinator;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.root.Fact;
import io.nokv.control.root.RootChange;
import io.nokv.control.root.RootLog;
import io.nokv.control.root.RootRows;
import io.nokv.control.schedule.Scheduling;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The rows of the members and of the scheduler's settings. It writes each change together with its root events. Thread-safe; changes wait. */
final class MemberTable {
    private final RootLog log;
    private final Tenure tenure;
    private final FairMutex changing;
    private volatile MemberList members;
    private volatile Scheduling scheduling;

    /** Loads the rows, or writes those of a new cluster. Waits. */
    MemberTable(RootRows rows, RootLog log, Tenure tenure, Scheduler scheduler, Supplier<MemberList> founders,
            Scheduling initial) {
        this.log = log;
        this.tenure = tenure;
        this.changing = new FairMutex(scheduler);
        WriteBatch batch = new WriteBatch();
        MemberList stored = MemberList.read(rows);
        Scheduling settings;
        if (stored.clusterId().isEmpty()) {
            stored = founders.get();
            stored.write((key, value) -> batch.put(Family.LOCAL, key, value));
            int replicas = Scheduling.replicasFor(stored.present().size());
            settings = initial.replicas() == Scheduling.EVERY_NODE || initial.replicas() >= replicas
                    ? initial
                    : initial.with(edit -> edit.replicas = replicas);
        } else {
            settings = Scheduling.read(rows, (int) stored.present().stream()
                    .filter(member -> member.state().votes() && !member.directory().isEmpty()).count());
        }
        if (!settings.equals(Scheduling.read(rows))) {
            settings.write((key, value) -> batch.put(Family.LOCAL, key, value));
        }
        this.members = stored;
        this.scheduling = settings;

        RootChange change = new RootChange().removeOthers(Fact.Kind.NODE, _ -> true);
        stored.present().forEach(member -> change.put(factOf(member)));
        log.write(batch, change.put(factOf(scheduling)));
    }

    MemberList members() {
        return members;
    }

    Scheduling scheduling() {
        return scheduling;
    }

    /** Runs {@code change} on the current members while no other change runs. It may call {@link #write}. */
    Answer change(Function<MemberList, Answer> change) {
        changing.acquire();
        try {
            return tenure.isOver() ? new Answer.NotLeader() : change.apply(members);
        } finally {
            changing.release();
        }
    }

    /** Writes the rows of {@code changed} in one batch. Returns Done with the id of the first. */
    Answer write(Member... changed) {
        WriteBatch batch = new WriteBatch();
        RootChange change = new RootChange();
        for (Member member : changed) {
            MemberList.write(member, (key, value) -> batch.put(Family.LOCAL, key, value));
            if (member.isRemoved()) {
                change.remove(Fact.Kind.NODE, member.id()).remove(Fact.Kind.OUTAGE, member.id());
            } else {
                change.put(factOf(member));
            }
        }
        log.write(batch, change);
        members = members.with(List.of(changed));
        tenure.reschedule();
        return new Answer.Done(changed[0].id());
    }

    /** Changes the scheduler's settings. */
    Answer schedule(UnaryOperator<Scheduling> edit) {
        return change(_ -> {
            Scheduling next = edit.apply(scheduling);
            WriteBatch batch = new WriteBatch();
            next.write((key, value) -> batch.put(Family.LOCAL, key, value));
            log.write(batch, new RootChange().put(factOf(next)));
            scheduling = next;
            tenure.reschedule();
            return new Answer.Done(0);
        });
    }

    private static Fact factOf(Member member) {
        return Fact.of(Fact.Kind.NODE, member.id(), 0).with("address", member.address()).with("state", member.state())
                .with("note", member.note()).with("zone", member.zone()).with(".directory", member.directory());
    }

    private static Fact factOf(Scheduling settings) {
        return Fact.of(Fact.Kind.SCHEDULING, "cluster", 0).with("paused", settings.paused())
                .with("split_above", settings.splitAbove()).with("cancelled", String.join(",", settings.cancelled()))
                .with("replicas", settings.replicas() == Scheduling.EVERY_NODE ? "all" : settings.replicas())
                .with("region_bytes", settings.splitBytes()).with("region_merge_millis", settings.mergeAfterMillis())
                .with("replica_moves", settings.maxMoves()).with("restore_millis", settings.restoreAfterMillis());
    }
}
