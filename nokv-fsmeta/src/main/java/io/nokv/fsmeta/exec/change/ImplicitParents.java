package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.quota.UsageChanges;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directories of one mount that a client's transaction has created only because a path led through them, as {@code mkdir -p} does. If another
 * transaction commits a directory of the same name first, this one moves its entries into that directory and drops its own. The entries keep their
 * inode numbers and times.
 *
 * <p>A merge consists of ordinary writes, so a rollback to a savepoint undoes it. A rollback removes nothing from the sets here; each use checks them
 * against the transaction's writes. Not thread-safe.
 */
final class ImplicitParents {
    /** Further directories are not merged. */
    private static final int MAX_DIRECTORIES = 65_536;
    /** Up to this many directories are checked at each move to a later version. */
    private static final int FEW = 128;
    private static final int BATCH = 256;

    /** An implicit directory that the client has changed, with the transaction's mark after that change. */
    private record Changed(long directory, boolean wasExposed, int mark) {}

    private final MountChanges m;
    /** The implicit directories that the transaction has not changed itself. */
    private final Set<Long> directories = new HashSet<>();
    /** Those of {@link #directories} whose parent other transactions can see. */
    private final Set<Long> exposed = new LinkedHashSet<>();
    /** The committed directory into which each implicit one was merged. */
    private final Map<Long, Long> merged = new HashMap<>();
    /** The directories that have left {@link #directories}, oldest first. */
    private final List<Changed> changed = new ArrayList<>(0);
    /** The transaction's mark after the last merge, or 0. */
    private int mergedAt;
    private @Nullable Identity creator;

    ImplicitParents(MountChanges m) {
        this.m = m;
    }

    void created(Entry entry) {
        if (entry.attributes().isDirectory() && directories.size() < MAX_DIRECTORIES) {
            creator = CallContext.current().identity();
            directories.add(entry.inode());
            if (m.txn.written(Keys.directory(m.mount, entry.parent())) == null) {
                exposed.add(entry.inode());
            }
        }
    }

    /** Notes the inodes that a mutation has changed, moved or removed. */
    void applied(Mutation mutation, MutationResult result) {
        if (!directories.isEmpty() && !(mutation instanceof Mutation.Create)) {
            if (result.entry() != null) {
                changed(result.entry().inode());
            }
            if (result.replaced() != null) {
                changed(result.replaced().inode());
            }
        }
    }

    /** Excludes a directory from merging, because a merge would lose the client's change of it. */
    void changed(long inode) {
        if (directories.remove(inode)) {
            changed.add(new Changed(inode, exposed.remove(inode), m.txn.mark()));
            merged.remove(inode);
        }
    }

    /** Lets the directories merge again whose changes have been rolled back. */
    void rolledBack() {
        while (!changed.isEmpty() && changed.getLast().mark > m.txn.mark()) {
            Changed undone = changed.removeLast();
            directories.add(undone.directory);
            if (undone.wasExposed) {
                exposed.add(undone.directory);
            }
        }
    }

    /** Returns whether a rollback has undone a merge. Call it before the next write. */
    boolean hasUndoneMerge() {
        return mergedAt > m.txn.mark();
    }

    /** Notes that all collisions up to the transaction's version are merged. */
    void settled() {
        mergedAt = merged.isEmpty() ? 0 : m.txn.mark();
    }

    boolean isEmpty() {
        return exposed.isEmpty();
    }

    boolean areFew() {
        return exposed.size() <= FEW;
    }

    /** Returns whether a transaction that creates one of the same directories may write {@code row} too. */
    boolean mayCollideOn(RowKey row) {
        if (row instanceof RowKey.Dentry at) {
            Found own = m.reads.dentry(at.parent(), at.name());
            return own != null && exposed.contains(own.inode());
        }
        return row instanceof RowKey.ColumnIndexRow && !isEmpty();
    }

    /** Returns the transaction's entries of the implicit directories whose names {@code view} has too. */
    List<Found> collisions(View view) {
        if (exposed.isEmpty()) {
            return new ArrayList<>();
        }
        List<Found> own = exposed.stream().map(this::insertedEntry).filter(Objects::nonNull).toList();
        List<Found> collisions = new ArrayList<>();
        for (int from = 0; from < own.size(); from += BATCH) {
            List<Found> batch = own.subList(from, Math.min(own.size(), from + BATCH));
            List<byte[]> stored = view.multiGet(batch.stream().map(this::keyOf).toList());
            for (int i = 0; i < batch.size(); i++) {
                if (stored.get(i) != null) {
                    collisions.add(batch.get(i));
                }
            }
        }
        return collisions;
    }

    /** Returns null if the directory is gone, or if it replaces an entry that the transaction has removed. */
    private @Nullable Found insertedEntry(long directory) {
        byte[] row = m.txn.written(Keys.inode(m.mount, directory));
        return row != null && InodeRecord.decode(row) instanceof InodeRecord.Located at
                && m.txn.isInserted(Keys.dentry(m.mount, at.parent(), at.name()))
                        ? m.reads.dentry(at.parent(), at.name())
                        : null;
    }

    private byte[] keyOf(Found entry) {
        return Keys.dentry(m.mount, entry.parent(), entry.name());
    }

    /** Drops the dentry that the transaction has inserted, so that the stored one shows. */
    void detach(Found own) {
        m.admit();
        m.txn.discard(keyOf(own));
    }

    /**
     * Merges a {@linkplain #detach detached} directory into the stored one of the same name.
     *
     * @throws NamespaceException CONFLICT if that is no directory, has an entry of the same name, or differs in what new entries depend on
     */
    void merge(Found own, Runnable limitMemory) {
        m.admit();
        Map<Long, UsageChanges.Change> before = m.changes.usage.in(m.mount);
        m.changes.withoutEvents(() -> merge(own, own.parent(), limitMemory));
        m.changes.usage.lowerPeaks(m.mount, before);
    }

    private void merge(Found own, long targetParent, Runnable limitMemory) {
        Found target = m.reads.dentry(targetParent, own.name());
        if (target == null || !target.isDirectory() || !directories.contains(own.inode())) {
            throw nameTaken(targetParent, own.name());
        }
        requireEquivalent(own, target);
        m.changes.paths().onDirectory(m.mount, target.inode());
        merged.put(own.inode(), target.inode());
        for (List<Found> batch = entriesAfter(own.inode(), null); !batch.isEmpty(); batch = entriesAfter(own.inode(),
                batch.getLast().name())) {
            moveAll(batch, target.inode(), limitMemory);
            limitMemory.run();
        }
        Effects effects = new Effects(m).entries(own.parent(), -1, true);
        Removal.ofDirectory(m, effects, own);
        effects.write();
    }

    private void moveAll(List<Found> entries, long target, Runnable limitMemory) {
        List<byte[]> taken = m.txn
                .multiGet(entries.stream().map(entry -> Keys.dentry(m.mount, target, entry.name())).toList());
        Effects effects = new Effects(m);
        List<Found> colliding = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Found entry = entries.get(i);
            detach(entry);
            if (taken.get(i) != null) {
                colliding.add(entry);
            } else {
                RenamePrimitive.relocate(m, effects, entry, target);
                if (directories.contains(entry.inode())) {
                    exposed.add(entry.inode());
                }
            }
        }
        effects.write();
        colliding.forEach(entry -> merge(entry, target, limitMemory));
    }

    private List<Found> entriesAfter(long directory, @Nullable FileName last) {
        byte[] prefix = Keys.kindPrefix(m.mount, Inodes.group(directory), RowKind.DENTRY);
        List<Found> entries = new ArrayList<>();
        try (View.Rows rows = m.txn.scan(last == null ? prefix : Keys.dentry(m.mount, directory, last),
                Bytes.prefixEnd(prefix), false)) {
            while (entries.size() < BATCH && rows.next()) {
                entries.add(new Found(directory, Keys.nameOfDentry(rows.key(), prefix.length),
                        NamespaceReads.decoded(rows.key(), rows.value(), row -> DentryRecord.decode(row, directory)),
                        0));
            }
        }
        return entries;
    }

    /** Requires that the client could have created the same entries in {@code target}. The commit checks its permissions again. */
    private void requireEquivalent(Found own, Found target) {
        Attributes mine = m.reads.attributes(own);
        Attributes theirs = m.reads.attributes(target);
        boolean inheritsGroup = (mine.mode() & Permissions.SETGID) != 0;
        if (inheritsGroup != ((theirs.mode() & Permissions.SETGID) != 0)
                || (inheritsGroup && mine.gid() != theirs.gid())
                || !Arrays.equals(defaultAcl(own.inode()), defaultAcl(target.inode()))
                || (creator != null && !new Permissions(m.reads, creator).permits(theirs,
                        Permissions.WRITE | Permissions.SEARCH))) {
            throw new NamespaceException(Reason.CONFLICT, "conflict with the concurrent creation of directory "
                    + target.inode() + ", whose permissions differ from those that this transaction has assumed");
        }
    }

    private byte @Nullable [] defaultAcl(long directory) {
        return m.txn.get(Keys.xattr(m.mount, directory, PosixAcl.DEFAULT));
    }

    private NamespaceException nameTaken(long directory, FileName name) {
        return Conflicts.of(m.changes, new CommitOutcome.AlreadyExists(Keys.dentry(m.mount, directory, name)));
    }

    /** Rewrites the events of the transaction as if it had used the committed directories from the start. Invalidates all marks. */
    void redirectEvents() {
        merged.keySet().removeIf(directory -> m.txn.written(Keys.inode(m.mount, directory)) != null);
        if (!merged.isEmpty()) {
            m.changes.rewriteEvents(this::redirect);
            merged.clear();
        }
    }

    private @Nullable FeedEvent redirect(FeedEvent event) {
        if (event.mount() != m.mount) {
            return event;
        }
        if (merged.containsKey(event.inode())) {
            return null;
        }
        long directory = merged.getOrDefault(event.directory(), event.directory());
        if (directory != event.directory() && event.name() != null) {
            requireOwnName(directory, event.name());
        }
        return new FeedEvent(event.kind(), event.mount(), event.mountName(), directory, event.name(), event.inode(),
                merged.getOrDefault(event.otherDirectory(), event.otherDirectory()), event.otherName());
    }

    /** A name that the transaction has created and removed again conflicts like one that it keeps. */
    private void requireOwnName(long directory, FileName name) {
        byte[] key = Keys.dentry(m.mount, directory, name);
        if (m.txn.written(key) == null) {
            if (m.txn.get(key) != null) {
                throw nameTaken(directory, name);
            }
            m.txn.check(key);
        }
    }
}
