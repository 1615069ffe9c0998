package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A watch of one user. It ends when the user may no longer list the directory. It skips the events from a time when their directory was
 * hidden, so an old cursor does not reveal the history of a directory that was moved into the user's part. Not thread-safe.
 */
final class GuardedWatch implements Watch {
    private final Watch watch;
    private final LocalNamespace all;
    private final Rights rights;
    private final String mount;
    private final Runnable requireVisible;
    /** The visibility of directories in the commit of {@link #version}. */
    private final Map<Long, Boolean> visible = new HashMap<>();
    private long version;

    /** @param requireVisible fails when the user may not list the watched directory at the latest version */
    GuardedWatch(Watch watch, LocalNamespace all, Rights rights, String mount, Runnable requireVisible) {
        this.watch = watch;
        this.all = all;
        this.rights = rights;
        this.mount = mount;
        this.requireVisible = requireVisible;
    }

    @Override
    public long cursor() {
        return watch.cursor();
    }

    @Override
    public long databaseId() {
        return watch.databaseId();
    }

    @Override
    public @Nullable WatchEvent next(long timeoutMillis) {
        for (WatchEvent event = watch.next(timeoutMillis);; event = watch.next(0)) {
            requireVisible.run();
            Set<Long> granted = rights.requireRead(mount);
            if (event == null || granted == null) {
                return event;
            }
            if (isVisible(granted, event.parent(), event.version())) {
                return event.otherParent() == 0 || isVisible(granted, event.otherParent(), event.version())
                        ? event
                        : event.withoutOther();
            }
        }
    }

    private boolean isVisible(Set<Long> granted, long directory, long commit) {
        if (granted.contains(directory) && rights.identity() == null
                && rights.privateEntries(mount) != PrivateEntries.DIRECTORIES) {
            return true;
        }
        if (commit != version) {
            visible.clear();
            version = commit;
        }
        return visible.computeIfAbsent(directory, _ -> wasListable(granted, directory, commit));
    }

    /** Returns whether the directory was listable both before and after the commit, as far as it existed. */
    private boolean wasListable(Set<Long> granted, long directory, long commit) {
        boolean existed = false;
        for (long at : List.of(commit - 1, commit)) {
            try (NamespaceView view = all.view(at)) {
                if (view.batchGetAttr(mount, List.of(directory)).getFirst() != null) {
                    existed = true;
                    if (!new SubtreeView(view, mount, granted, rights).lists(directory)) {
                        return false;
                    }
                }
            } catch (NamespaceException e) {
                throw e.reason() == Reason.VERSION_TOO_OLD
                        ? new NamespaceException(Reason.WATCH_EXPIRED, e.getMessage(), e)
                        : e;
            }
        }
        return existed;
    }

    @Override
    public void close() {
        watch.close();
    }
}
