package io.nokv.fsmeta.exec.change;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.QuotaScopes;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The directories and owners whose quotas and subtree authorities a client's transaction has relied on, in one mount. After a change of the mount's
 * settings, the transaction's usage is still charged correctly if these are in the same quotas as before. A changed limit needs no check here, because
 * the commit enforces it. A removed quota needs none, because the commit skips its counters. Not thread-safe.
 */
final class SettingsDependencies {
    /** Beyond this, the transaction depends on all directories and owners of the mount. */
    private static final int MAX_RECORDED = 262_144;
    private static final long MEMO_BYTES = 1 << 20;

    private final MountChanges m;
    /** Directories, hard-linked files and the scopes of owners. Null until the first. */
    private @Nullable InodeSet recorded;
    private boolean overflowed;
    private long lastPlace;

    SettingsDependencies(MountChanges m) {
        this.m = m;
    }

    /** Records that the transaction relies on the quotas and the authority around a directory, or around each name of a file. */
    void onPlace(long inode) {
        if (inode != lastPlace && m.changes.usage.isInteractive()) {
            lastPlace = inode;
            // A directory that the transaction has created is covered by its parent.
            if (!Inodes.isRoot(inode) && (recorded == null || !recorded.contains(inode))
                    && !(Inodes.mayBeDirectory(inode) && m.txn.written(Keys.directory(m.mount, inode)) != null)) {
                record(inode);
            }
        }
    }

    /** Records that an inode is created, removed or changed, if that affects the usage of its owners. */
    void onOwners(@Nullable InodeBody before, @Nullable InodeBody after) {
        if (m.changes.usage.isInteractive() && (before == null || after == null || before.size() != after.size()
                || before.uid() != after.uid() || before.gid() != after.gid())) {
            onOwners(before);
            onOwners(after);
        }
    }

    private void onOwners(@Nullable InodeBody body) {
        if (body != null) {
            record(QuotaScope.ofUser(body.uid()));
            record(QuotaScope.ofGroup(body.gid()));
        }
    }

    private void record(long number) {
        recorded = recorded == null ? new InodeSet() : recorded;
        if (recorded.size() < MAX_RECORDED) {
            recorded.add(number);
        } else {
            overflowed = true;
        }
    }

    /** Throws CONFLICT if the settings have changed between the transaction's version and {@code later} in a way that concerns it. */
    void validate(View later) {
        ChangeSets shared = m.changes.shared;
        String name = m.reads.mountName;
        Mounts.State now = shared.mounts.cachedState(later, m.mount, name);
        if (now.version() <= m.txn.version()) {
            return;
        }
        View earlier = shared.runner.viewAt(m.txn.version());
        Mounts.State then = shared.mounts.cachedState(earlier, m.mount, name);
        requireSameApartFromQuotas(then.record(), now.record());
        Set<Long> oldScopes = shared.quotas.config(earlier, m.mount, then).quotas.keySet();
        Set<Long> scopes = new TreeSet<>(shared.quotas.config(later, m.mount, now).quotas.keySet());
        scopes.remove(Namespace.ROOT_INODE);
        Set<Long> added = new TreeSet<>(scopes);
        added.removeAll(oldScopes);
        for (long scope : added) {
            if (overflowed || (recorded != null && recorded.contains(scope))) {
                throw newQuota(scope);
            }
        }
        scopes.removeIf(QuotaScope::isOwner);
        added.retainAll(scopes);
        Set<Long> authorities = new TreeSet<>(
                now.record().authorities().stream().map(SubtreeAuthority::directory).toList());
        boolean moved = (!scopes.isEmpty() || !authorities.isEmpty())
                && shared.runner.commitLog().lastChange(Topic.MOVES.of(m.mount)) > m.txn.version();
        if (moved && overflowed) {
            throw conflict("a concurrent change of a quota or move of a directory in mount " + name
                    + "; the transaction has changed too many directories to check them");
        }
        if (moved || !added.isEmpty()) {
            new Comparison(new NamespaceReads(earlier, m.mount, name), new NamespaceReads(later, m.mount, name), scopes,
                    added, authorities).run();
        }
    }

    private void requireSameApartFromQuotas(MountRecord then, MountRecord now) {
        if (then.withScopes(now.scopes()).withOwners(now.owners()).withRetiredIndexes(now.retiredIndexes())
                .withPrivateEntries(now.privateEntries())
                .equals(now)) {
            return;
        }
        String cause;
        if (then.state() != now.state()) {
            cause = "the concurrent retirement";
        } else if (!then.indexes().equals(now.indexes())) {
            cause = "the concurrent creation, completion or removal of an index";
        } else if (!then.authorities().equals(now.authorities())) {
            cause = "a concurrent change of a subtree authority";
        } else if (!then.options().equals(now.options()) || !then.storage().equals(now.storage())) {
            cause = "a concurrent change of the storage settings or options";
        } else {
            cause = "the start of the first session";
        }
        throw conflict(cause + " of mount " + m.reads.mountName);
    }

    private NamespaceException newQuota(long scope) {
        return conflict("the concurrent creation of the quota " + QuotaScope.describe(scope) + " in mount "
                + m.reads.mountName);
    }

    private static NamespaceException conflict(String cause) {
        return new NamespaceException(Reason.CONFLICT, "conflict with " + cause);
    }

    /** The comparison of the ancestors of the recorded inodes at two versions. */
    private final class Comparison {
        private final NamespaceReads earlier;
        private final NamespaceReads later;
        private final Set<Long> scopes;
        private final Set<Long> added;
        private final Set<Long> authorities;
        private final Memo<long[]> earlierBoundaries = newMemo();
        private final Memo<long[]> laterBoundaries = newMemo();

        Comparison(NamespaceReads earlier, NamespaceReads later, Set<Long> scopes, Set<Long> added,
                Set<Long> authorities) {
            this.earlier = earlier;
            this.later = later;
            this.scopes = scopes;
            this.added = added;
            this.authorities = authorities;
        }

        void run() {
            for (long directory : authorities) {
                // Moving or removing any directory above an authority requires that authority.
                if (!Arrays.equals(QuotaScopes.around(earlier, _ -> true, directory, Memo.none()),
                        QuotaScopes.around(later, _ -> true, directory, Memo.none()))) {
                    throw conflict("the concurrent move of directory " + directory + ", which has a subtree authority");
                }
            }
            long[] all = recorded == null ? new long[0] : recorded.toSortedArray();
            int batchSize = RowPrefetch.batchSize(later);
            for (int from = 0; from < all.length; from += batchSize) {
                List<Long> batch = Arrays.stream(all, from, Math.min(all.length, from + batchSize))
                        .filter(number -> !QuotaScope.isOwner(number)).boxed().toList();
                for (NamespaceReads reads : List.of(earlier, later)) {
                    RowPrefetch rows = new RowPrefetch(reads).ancestors(true);
                    batch.forEach(rows::inode);
                    rows.run();
                }
                for (long inode : batch) {
                    (Inodes.mayBeDirectory(inode) ? List.of(inode) : earlier.parentsOf(inode)).forEach(this::compare);
                }
            }
        }

        private void compare(long directory) {
            // The commit itself detects the removal of a directory that the transaction changes.
            if (earlier.inode(directory) == null || later.inode(directory) == null) {
                return;
            }
            Set<Long> before = boundaries(earlier, directory, earlierBoundaries);
            Set<Long> after = boundaries(later, directory, laterBoundaries);
            for (long at : after) {
                if (added.contains(at)) {
                    throw newQuota(at);
                }
                if (!before.remove(at)) {
                    throw moved(directory, "into", at);
                }
            }
            before.removeIf(at -> added.contains(at) && !authorities.contains(at));
            if (!before.isEmpty()) {
                throw moved(directory, "out of", before.iterator().next());
            }
        }

        private static Memo<long[]> newMemo() {
            return Memo.bounded(MEMO_BYTES, boundaries -> Long.BYTES * (2L + boundaries.length));
        }

        /** Returns the directories with a quota or an authority at or above {@code directory}. */
        private Set<Long> boundaries(NamespaceReads reads, long directory, Memo<long[]> memo) {
            long[] found = QuotaScopes.around(reads, at -> scopes.contains(at) || authorities.contains(at), directory,
                    memo);
            return new TreeSet<>(Arrays.stream(found).boxed().toList());
        }

        private NamespaceException moved(long directory, String direction, long boundary) {
            return conflict("the concurrent move of directory " + directory + " " + direction + " the "
                    + (scopes.contains(boundary) ? "quota " : "subtree authority ") + QuotaScope.describe(boundary)
                    + " in mount " + m.reads.mountName);
        }
    }
}
