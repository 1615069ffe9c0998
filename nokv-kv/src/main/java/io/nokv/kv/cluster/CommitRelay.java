package io.nokv.kv.cluster;

import io.nokv.raft.region.KeyRange;
import java.util.List;

/** A transaction's request for the leader of its row locks, which forwards the commit to the home. Used by one task. */
public interface CommitRelay {
    /** Returns one key of each region that has locks of the transaction. */
    List<byte[]> keys();

    /** Returns whether the commit must pass the leader of the only key. Otherwise it does so only if that node also leads the home. */
    boolean isRequired();

    /** Returns the request for the {@linkplain LeaderCalls#serveRelays handler}. It is sent with each attempt. */
    byte[] request();

    /** Reports that the handler has not forwarded the commit. */
    void rejected();

    /** Reports that the handler of the region with these keys has seen the commit succeed. */
    void committed(KeyRange region);
}
