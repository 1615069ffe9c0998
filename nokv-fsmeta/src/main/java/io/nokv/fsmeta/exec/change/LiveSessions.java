package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cache of the sessions that exist. With it, opening a file neither reads nor locks the session's row, which is in another region. The end of a
 * session announces its {@linkplain Topic#ofSession topic}, so no change of the session commits after its end. Thread-safe.
 */
final class LiveSessions {
    private final TxnRunner runner;
    /** By topic: the sessions, each with the version of its row. */
    private final Map<Long, TopicCache<Map<Long, Long>>> caches = new ConcurrentHashMap<>();

    LiveSessions(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns whether the session exists at the view's version. The view must have no uncommitted change of it. */
    boolean exists(View view, long mount, long session) {
        Map<Long, Long> live = caches
                .computeIfAbsent(Topic.ofSession(mount, session), topic -> new TopicCache<>(runner, topic))
                .get(view.version(), ConcurrentHashMap::new);
        Long since = live.get(session);
        if (since != null) {
            return since <= view.version();
        }
        View.Versioned row = view.getVersioned(Keys.session(mount, session));
        if (row != null) {
            live.put(session, row.version());
        }
        return row != null;
    }
}
