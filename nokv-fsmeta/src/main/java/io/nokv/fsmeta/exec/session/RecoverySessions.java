package io.nokv.fsmeta.exec.session;

import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.change.LiveSessions;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.session.SessionRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;

/**
 * The grace period in which clients repeat the opens that a crash has undone. It is the lifetime of a session with {@link Session#RECOVERY_ID}, which nobody
 * renews. A client that needs longer has lost its own session too.
 */
public final class RecoverySessions {
    private static final String CLIENT = "the server, until its clients have opened their files again";

    private RecoverySessions() {}

    /** Creates the session in each mount that has an asynchronous one. It must run before any removal, and before the stored sessions are loaded. */
    public static void begin(TxnRunner runner, Attempts attempts, Mounts mounts, LiveSessions live, long nowMillis) {
        View view = runner.latest();
        for (Mounts.Registered mount : mounts.own(view)) {
            long ttlMillis = Sessions.mayHaveSessions(mounts, view, mount)
                    ? longestAsynchronousTtl(view, mount.mount())
                    : 0;
            if (ttlMillis > 0) {
                attempts.run(txn -> {
                    txn.put(Keys.session(mount.mount(), Session.RECOVERY_ID),
                            new SessionRecord(CLIENT, nowMillis, ttlMillis).encode());
                    return ttlMillis;
                });
                live.beginRecovery(mount.mount());
            }
        }
    }

    private static long longestAsynchronousTtl(View view, long mount) {
        long[] longest = {0};
        PrefixScan.forEach(view, Keys.sessions(mount), (key, value) -> {
            SessionRecord session = NamespaceReads.decoded(key, value, SessionRecord::decode);
            longest[0] = Math.max(longest[0], session.isAsynchronous() ? session.ttlMillis() : 0);
        });
        return longest[0];
    }
}
