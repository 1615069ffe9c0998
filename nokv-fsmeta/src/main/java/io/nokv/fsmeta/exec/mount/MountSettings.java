package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The cached rows of the mounts. A change reads its mount's settings here, and so touches no row outside its directory for them.
 *
 * <p>A commit that writes a mount's row announces {@link Topic#SETTINGS}. Every other change requires that topic to be unchanged. So all commits below
 * the row's version used the old settings, and all above it are valid under the new ones. Thread-safe.
 */
public final class MountSettings {
    private final TxnRunner runner;
    private final Map<Long, TopicCache<Mounts.State>> caches = new ConcurrentHashMap<>();

    public MountSettings(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns the row of a mount as {@code view} sees it. */
    Mounts.State state(View view, long mount, String name) {
        if (view instanceof Txn txn && txn.written(Keys.mount(mount)) != null) {
            return Mounts.state(view, mount, name);
        }
        TopicCache<Mounts.State> cache = caches.get(mount);
        if (cache == null) {
            cache = caches.computeIfAbsent(mount, _ -> new TopicCache<>(runner, Topic.SETTINGS.of(mount)));
        }
        Mounts.State state = cache.at(view.version());
        if (state == null) {
            state = Mounts.state(view, mount, name);
            Mounts.State last = cache.last();
            // An unchanged row keeps what was derived from it.
            state = last != null && last.version() == state.version() ? last : state;
            cache.put(state, state.version(), view.version());
        }
        return state;
    }

    /**
     * Makes the commit of {@code txn} depend on the settings at its version. Call just before the commit. May wait.
     *
     * @return false if the settings have changed, so that the transaction must run again
     */
    public boolean prepareCommit(Txn txn, long mount, String name) {
        return prepareCommit(txn, mount, name, _ -> false);
    }

    /** @param adopts receives a view with changed settings, and returns whether the transaction can commit under them */
    public boolean prepareCommit(Txn txn, long mount, String name, Predicate<View> adopts) {
        if (txn.written(Keys.mount(mount)) != null) {
            // The write conflicts with every other change of the settings.
            Topic.SETTINGS.announce(txn, mount);
            return true;
        }
        long since = lastChange(txn, mount);
        if (!permits(txn, mount, name, since, adopts)) {
            return false;
        }
        txn.requireUnchanged(Topic.SETTINGS.of(mount), since);
        return true;
    }

    /** As {@link #prepareCommit}, but the commit does not yet depend on the result. */
    public boolean precheck(Txn txn, long mount, String name, Predicate<View> adopts) {
        return txn.written(Keys.mount(mount)) != null || permits(txn, mount, name, lastChange(txn, mount), adopts);
    }

    private long lastChange(Txn txn, long mount) {
        return Math.max(txn.version(), runner.commitLog().lastChange(Topic.SETTINGS.of(mount)));
    }

    private boolean permits(Txn txn, long mount, String name, long since, Predicate<View> adopts) {
        if (since == txn.version() || txn.isReadOnly()) {
            return true;
        }
        // The mark also moves for a commit that fails and for a new timestamp service. Only the row tells whether anything changed.
        View later = runner.viewAt(since);
        return state(later, mount, name).version() <= txn.version() || adopts.test(later);
    }

    /** Returns a row of a mount that is at least as new as every version that this server has read. It reads only after a change. */
    Mounts.State newest(long mount, String name) {
        TopicCache<Mounts.State> cache = caches.get(mount);
        Mounts.State cached = cache == null ? null : cache.at(Long.MAX_VALUE);
        if (cached != null) {
            return cached;
        }
        long changed = runner.commitLog().lastChange(Topic.SETTINGS.of(mount));
        View latest = runner.latest();
        return state(latest.version() >= changed ? latest : runner.viewAt(changed), mount, name);
    }
}
