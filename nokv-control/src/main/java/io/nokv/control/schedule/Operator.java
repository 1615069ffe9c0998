package io.nokv.control.schedule;

import io.nokv.control.regions.Boundary;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.store.PeerChange;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One step that the leader of a region is to carry out. Raft rejects it once the region's epoch has changed, so a late or repeated delivery is
 * harmless. Immutable.
 */
public record Operator(Kind kind, RegionHeader region, Step step) {
    /** The reason for an operator. */
    public enum Kind {
        /** Members or the replication factor have changed. */
        CHANGE_PEERS(false),
        /** The leader is drained, or must give up its replica. */
        EVICT_LEADER(false), BALANCE_LEADER(true), SPLIT_HOT_REGION(true), SPLIT_LARGE_REGION(
                true),
        MERGE_SMALL_REGION(true),
        /** A replica is damaged, or its store has been silent for too long. */
        RESTORE_REPLICA(false), SEPARATE_ZONES(true), BALANCE_REPLICA(true),
        /** A replica of a hot region moves to a store with less load. */
        BALANCE_LOAD(true),
        /** A learner replaces a voter. */
        FINISH_MOVE(false),
        /** An operator has requested it. */
        SPLIT_REGION(false),
        /** An operator has requested it. */
        MERGE_REGION(false);

        private final boolean optional;

        Kind(boolean optional) {
            this.optional = optional;
        }

        /** Returns whether operators of this kind can be paused and cancelled. */
        public boolean isOptional() {
            return optional;
        }

        /** Returns the name in commands and metrics, such as {@code balance-leader}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The action of an operator. */
    public sealed interface Step {}

    /** Changes the replicas; several changes are one joint change. */
    public record ChangePeers(List<PeerChange> changes) implements Step {}

    public record TransferLeader(long to) implements Step {}

    /** Splits the region at ascending keys. */
    public record Split(List<Boundary> keys) implements Step {}

    /** Merges the region into the one before it. */
    public record Merge(long target) implements Step {}

    /** Returns KIND:REGION. */
    public String id() {
        return kind.label() + ":" + region.regionId();
    }

    /** Describes the step; {@code names} describes a key. */
    public String describe(Function<Boundary, String> names) {
        return switch (step) {
            case ChangePeers(List<PeerChange> changes) ->
                changes.stream().map(Operator::describe).collect(Collectors.joining(", "));
            case TransferLeader(long to) -> "node " + to + " becomes the leader";
            case Split(List<Boundary> keys) ->
                "a new region starts at " + keys.stream().map(names).collect(Collectors.joining(" and at "));
            case Merge(long target) -> "the region is merged into region " + target;
        };
    }

    private static String describe(PeerChange change) {
        return "node " + change.storeId() + switch (change) {
            case PeerChange.AddLearner _ -> " gets a replica";
            case PeerChange.Promote _ -> " votes";
            case PeerChange.Demote _ -> " stops voting";
            case PeerChange.Remove _ -> " loses its replica";
        };
    }
}
