package io.nokv.raft.store.replica;

import io.nokv.raft.core.Message;

/**
 * A follower's agreement to hibernate, on which its leader's {@link StoreLease} rests. While it binds, the follower neither votes nor campaigns, even if
 * it is awake. Immutable.
 *
 * @param store of the leader
 * @param peer the leader
 * @param index the last index of both logs
 */
record LeaderSupport(long store, long token, long peer, long term, long index) {
    /** Returns whether {@code message} proves that the leader no longer relies on this agreement. */
    boolean isReleasedBy(Message message) {
        return switch (message) {
            case Message.Append append -> append.term() > term
                    || (append.term() == term && append.prevIndex() + append.entries().size() > index);
            case Message.Heartbeat _,Message.InstallSnapshot _ -> message.term() > term;
            case Message.TimeoutNow _ -> message.term() >= term;
            case Message.PreVote ask -> ask.term() > term && ask.from() == peer;
            case Message.RequestVote ask -> ask.term() > term && (ask.transfer() || ask.from() == peer);
            default -> false;
        };
    }
}
