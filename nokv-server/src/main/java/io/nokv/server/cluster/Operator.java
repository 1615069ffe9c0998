package io.nokv.server.cluster;

import io.nokv.raft.store.PeerChange;
import java.util.List;
import java.util.stream.Collectors;

/** One step that brings a region nearer to what it should be. The node that leads the region carries it out. */
sealed interface Operator {
    String CHANGE_PEERS = "change-peers";
    String EVICT_LEADER = "evict-leader";
    String BALANCE_LEADER = "balance-leader";
    String SPLIT_HOT_REGION = "split-hot-region";
    List<String> KINDS = List.of(CHANGE_PEERS, EVICT_LEADER, BALANCE_LEADER, SPLIT_HOT_REGION);

    long region();

    String kind();

    /** For people. */
    String what();

    default String id() {
        return kind() + ":" + region();
    }

    /** Whether people can pause and cancel operators of this kind: the others follow from what they have said about nodes. */
    static boolean isOptional(String kind) {
        return kind.equals(BALANCE_LEADER) || kind.equals(SPLIT_HOT_REGION);
    }

    record ChangePeers(long region, List<PeerChange> changes) implements Operator {
        @Override
        public String kind() {
            return CHANGE_PEERS;
        }

        @Override
        public String what() {
            return changes.stream().map(change -> switch (change) {
                case PeerChange.AddLearner(long node) -> "node " + node + " gets a replica";
                case PeerChange.Promote(long node) -> "node " + node + " votes";
                case PeerChange.Remove(long node) -> "node " + node + " loses its replica";
                default -> change.toString();
            }).collect(Collectors.joining(", "));
        }
    }

    /** @param evicts the leader is drained or removed; else it leads too many regions */
    record TransferLeader(long region, long to, boolean evicts) implements Operator {
        @Override
        public String kind() {
            return evicts ? EVICT_LEADER : BALANCE_LEADER;
        }

        @Override
        public String what() {
            return "node " + to + " leads";
        }
    }

    record Split(long region, String mount) implements Operator {
        @Override
        public String kind() {
            return SPLIT_HOT_REGION;
        }

        @Override
        public String what() {
            return "mount " + mount + " gets a region of its own";
        }
    }
}
