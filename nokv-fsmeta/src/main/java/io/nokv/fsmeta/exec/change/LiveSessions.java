package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.session.SessionRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the sessions that exist. With it, opening a file neither reads nor locks the session's row, which is in another region. The end of a
 * session announces its {@linkplain Topic#ofSession topic}, so no change of the session commits after its end. Thread-safe.
 */
public final class LiveSessions {
    private record Live(SessionRecord record, long since) {}

    private final TxnRunner runner;
    /** The sessions by topic and id. */
    private final Map<Long, TopicCache<Map<Long, Live>>> caches = new ConcurrentHashMap<>();
    /** The mounts whose {@linkplain Session#RECOVERY_ID recovery session} this process has created, until its end is noticed. */
    private final Set<Long> recovering = ConcurrentHashMap.newKeySet();

    public LiveSessions(TxnRunner runner) {
        this.runner = runner;
    }

    /** Records that the recovery session of a mount has been committed. */
    public void beginRecovery(long mount) {
        recovering.add(mount);
    }

    /** Returns whether the recovery session of a mount exists at the version of a transaction. */
    boolean isRecovering(View txn, long mount) {
        if (recovering.isEmpty() || !recovering.contains(mount)) {
            return false;
        } else if (find(runner.latest(), mount, Session.RECOVERY_ID) == null) {
            recovering.remove(mount);
            return false;
        }
        return find(txn, mount, Session.RECOVERY_ID) != null;
    }

    /** Returns the session at the view's version, or null. The view must have no uncommitted change of it. */
    public @Nullable SessionRecord find(View view, long mount, long session) {
        if (session <= 0) {
            return null;
        }
        Map<Long, Live> sessions = caches
                .computeIfAbsent(Topic.ofSession(mount, session), topic -> new TopicCache<>(runner, topic))
                .get(view.version(), ConcurrentHashMap::new);
        Live live = sessions.get(session);
        if (live == null) {
            byte[] key = Keys.session(mount, session);
            View.Versioned row = view.getVersioned(key);
            if (row == null) {
                return null;
            }
            live = new Live(NamespaceReads.decoded(key, row.value(), SessionRecord::decode), row.version());
            sessions.put(session, live);
        }
        return live.since <= view.version() ? live.record : null;
    }
}
