package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What one change does to counters: gathered per directory and per scope, then written as one set of deltas each. What
 * moves within a scope cancels out, so it can never fail on that scope's quota.
 */
public final class Effects {
    private static final class OnDirectory {
        long entries;
        long subdirectories;
        long bytes;
        long inodes;
        long allocatedBytes;
        long digest;
        /** The part of bytes and inodes that belongs to hard-linked inodes; {@link LinkedScopes} charges their scopes. */
        long linkedBytes;
        long linkedInodes;
        boolean conflictsWithMoves;
        long nextInode;
        boolean contentChanged;
        boolean statusChanged;
        Long mtimeNs;
        Long ctimeNs;
        DirectoryState before;
    }

    /** What a scope gets, and how much of that no limit can refuse. */
    private static final class OnScope {
        long bytes;
        long inodes;
        long freeBytes;
        long freeInodes;
    }

    private final MountChanges m;
    private final Map<Long, OnDirectory> directories = LinkedHashMap.newLinkedHashMap(2);
    private final Map<Long, OnScope> scopes = LinkedHashMap.newLinkedHashMap(1);

    public Effects(MountChanges m) {
        this.m = m;
    }

    private OnDirectory on(long directory) {
        return directories.computeIfAbsent(directory, _ -> new OnDirectory());
    }

    /** A name came to ({@code by} 1) or went from ({@code by} -1) a directory. */
    Effects entries(long directory, int by, boolean ofDirectory) {
        OnDirectory d = on(directory);
        d.entries += by;
        d.subdirectories += ofDirectory ? by : 0;
        d.contentChanged = true;
        return this;
    }

    /** Saves reading a directory whose state is known. */
    Effects knowing(long directory, DirectoryState before) {
        on(directory).before = before;
        return this;
    }

    /** The entries of a directory changed: its mtime and ctime move. */
    Effects content(long directory) {
        on(directory).contentChanged = true;
        return this;
    }

    /** The directory's own inode changed: its ctime moves. */
    Effects status(long directory) {
        on(directory).statusChanged = true;
        return this;
    }

    /** Sets times of a directory; null leaves one alone. */
    Effects times(long directory, Long mtimeNs, Long ctimeNs) {
        OnDirectory d = on(directory);
        d.mtimeNs = mtimeNs;
        d.ctimeNs = ctimeNs;
        return this;
    }

    /** Adds to the {@linkplain DirectoryDigests digest} of a directory. */
    Effects digest(long directory, long amount) {
        on(directory).digest += amount;
        return this;
    }

    Effects numbered(long directory, long inode) {
        OnDirectory d = on(directory);
        d.nextInode = Math.max(d.nextInode, m.changes.numbers.nextInode(inode));
        return this;
    }

    /** What is charged in a directory was always so much more: no limit refuses that it is known. */
    public Effects correct(long directory, long bytes, long inodes) {
        charge(directory, bytes, inodes);
        onScope(Namespace.ROOT_INODE).freeBytes += bytes;
        onScope(Namespace.ROOT_INODE).freeInodes += inodes;
        for (long scope : m.scopesAround(directory)) {
            onScope(scope).freeBytes += bytes;
            onScope(scope).freeInodes += inodes;
        }
        return this;
    }

    /** Charges an inode in its accounting directory. */
    Effects charge(long home, InodeBody body) {
        return charge(home, body.size(), 1).allocate(home, body.facts().countedBytes());
    }

    /** Removes the charge of an inode from its accounting directory. */
    Effects discharge(long home, InodeBody body) {
        return charge(home, -body.size(), -1).allocate(home, -body.facts().countedBytes());
    }

    /** Counts a change of an inode's allocated bytes. The accounting directory of a root is 0, and counts nothing. */
    Effects reallocate(long home, InodeBody before, InodeBody after) {
        return home == 0 ? this : allocate(home, after.facts().countedBytes() - before.facts().countedBytes());
    }

    /** Adds to the allocated bytes of a directory, which no quota limits. */
    public Effects allocate(long home, long bytes) {
        if (bytes != 0) {
            on(home).allocatedBytes += bytes;
        }
        return this;
    }

    Effects charge(long home, long bytes, long inodes) {
        OnDirectory d = on(home);
        d.bytes += bytes;
        d.inodes += inodes;
        return this;
    }

    /**
     * An inode has another owner or size: counts it for users and groups that have quotas.
     *
     * @param before null when it was made
     * @param after null when it goes
     */
    Effects owned(InodeBody before, InodeBody after) {
        m.dependencies.onOwners(before, after);
        if (m.quotas().hasOwners()) {
            owned(before, -1);
            owned(after, 1);
        }
        return this;
    }

    /** No limit of its owners refuses that an inode is made. */
    Effects ownedAnyway(InodeBody made) {
        if (m.quotas().hasOwners()) {
            for (long scope : owners(made)) {
                onScope(scope).freeBytes += made.size();
                onScope(scope).freeInodes++;
            }
        }
        return owned(null, made);
    }

    /** Those that have quotas. */
    private List<Long> owners(InodeBody body) {
        return Stream.of(QuotaScope.ofUser(body.uid()), QuotaScope.ofGroup(body.gid()))
                .filter(m.quotas().quotas::containsKey).toList();
    }

    private void owned(InodeBody body, int by) {
        if (body != null) {
            owners(body).forEach(scope -> add(onScope(scope), by * body.size(), by));
        }
    }

    /** Charges a hard-linked inode in its accounting directory and in the mount, but in no directory scope. */
    Effects chargeLinked(long home, long bytes, long inodes) {
        on(home).linkedBytes += bytes;
        on(home).linkedInodes += inodes;
        return charge(home, bytes, inodes);
    }

    /** Adds ({@code sign} 1) or removes ({@code sign} -1) the whole charge of a hard-linked inode. */
    Effects chargeLinked(long home, InodeBody body, int sign) {
        return chargeLinked(home, sign * body.size(), sign).allocate(home, sign * body.facts().countedBytes());
    }

    /** Changes the usage of one directory scope and no counter of a directory. */
    void chargeScope(long scope, long bytes, long inodes) {
        add(onScope(scope), bytes, inodes);
    }

    /**
     * Writes the counter row of a hard-linked inode's accounting directory even if no counter changes. A concurrent move of a subtree that has a name
     * of the inode checks this row, and so conflicts with a change of the inode's other names.
     */
    void conflictWithMoves(long home) {
        if (m.quotas().hasScopesBelowRoot()) {
            on(home).conflictsWithMoves = true;
        }
    }

    private void onScopes(long directory, long bytes, long inodes) {
        for (long scope : m.scopesAround(directory)) {
            add(onScope(scope), bytes, inodes);
        }
    }

    private OnScope onScope(long scope) {
        return scopes.computeIfAbsent(scope, _ -> new OnScope());
    }

    private static void add(OnScope on, long bytes, long inodes) {
        on.bytes += bytes;
        on.inodes += inodes;
    }

    /** Writes the deltas. TOO_MANY_LINKS, QUOTA_EXCEEDED. */
    public void write() {
        for (Map.Entry<Long, OnDirectory> e : directories.entrySet()) {
            OnDirectory d = e.getValue();
            if (d.bytes != 0 || d.inodes != 0) {
                add(onScope(Namespace.ROOT_INODE), d.bytes, d.inodes);
                if (Inodes.isTrash(e.getKey())) {
                    // A full mount is where trees are removed.
                    onScope(Namespace.ROOT_INODE).freeInodes += d.inodes;
                }
            }
            if (d.bytes != d.linkedBytes || d.inodes != d.linkedInodes) {
                onScopes(e.getKey(), d.bytes - d.linkedBytes, d.inodes - d.linkedInodes);
            }
        }
        for (Map.Entry<Long, OnDirectory> e : directories.entrySet()) {
            writeDirectory(e.getKey(), e.getValue());
        }
        if (!scopes.isEmpty() && !directories.isEmpty()) {
            m.changes.usage.touch(m.mount, home());
        }
        for (Map.Entry<Long, OnScope> e : scopes.entrySet()) {
            writeScope(e.getKey(), e.getValue());
        }
    }

    /** Returns the directory that gains a name, or else the first one that changes. */
    private long home() {
        for (Map.Entry<Long, OnDirectory> e : directories.entrySet()) {
            if (e.getValue().entries > 0 && !Inodes.isTrash(e.getKey())) {
                return e.getKey();
            }
        }
        return directories.keySet().iterator().next();
    }

    private void writeDirectory(long directory, OnDirectory d) {
        List<Delta> deltas = new ArrayList<>(7);
        if (d.contentChanged && Inodes.isTrash(directory)) {
            m.trashChanged(directory);
        }
        if (d.entries != 0) {
            deltas.add(Delta.addBounded(DirectoryState.ENTRIES, d.entries, 0, Long.MAX_VALUE));
        }
        if (d.subdirectories != 0) {
            deltas.add(Delta.addBounded(DirectoryState.SUBDIRECTORIES, d.subdirectories, 0,
                    NamespaceLimits.MAX_SUBDIRECTORIES));
        }
        if (d.contentChanged || d.statusChanged) {
            DirectoryState before = d.before != null ? d.before : m.reads.requireDirectory(directory).state();
            if (d.contentChanged) {
                deltas.add(present(DirectoryState.MTIME, before.mtimeNs()));
            }
            deltas.add(present(DirectoryState.CTIME, before.ctimeNs()));
        }
        if (d.mtimeNs != null) {
            deltas.add(Delta.set(DirectoryState.MTIME, d.mtimeNs));
        }
        if (d.ctimeNs != null) {
            deltas.add(Delta.set(DirectoryState.CTIME, d.ctimeNs));
        }
        if (d.nextInode != 0) {
            deltas.add(Delta.max(DirectoryState.NEXT_INODE, d.nextInode));
        }
        if (d.bytes != 0) {
            deltas.add(Delta.addBounded(DirectoryState.BYTES, d.bytes, 0, Long.MAX_VALUE));
        }
        if (d.inodes != 0) {
            deltas.add(Delta.addBounded(DirectoryState.INODES, d.inodes, 0, Long.MAX_VALUE));
        }
        if (d.allocatedBytes != 0) {
            deltas.add(Delta.add(DirectoryState.ALLOCATED_BYTES, d.allocatedBytes));
        }
        if (d.digest != 0) {
            deltas.addAll(DirectoryDigests.deltas(d.digest));
        }
        if (d.subdirectories > 0) {
            DirectoryState state = m.reads.requireDirectory(directory).state();
            if (state.subdirectories() + d.subdirectories > NamespaceLimits.MAX_SUBDIRECTORIES) {
                throw new NamespaceException(Reason.TOO_MANY_LINKS, "directory inode " + directory + " has "
                        + state.subdirectories() + " subdirectories; no more can be added, because the limit is "
                        + NamespaceLimits.MAX_SUBDIRECTORIES);
            }
        }
        if (deltas.isEmpty() && d.conflictsWithMoves) {
            deltas.add(Delta.max(DirectoryState.NEXT_INODE, 0));
        }
        if (!deltas.isEmpty()) {
            m.txn.add(Keys.directory(m.mount, directory), deltas);
            m.changes.totals.add(m.mount, directory, d.entries, d.subdirectories, d.inodes, d.bytes, d.allocatedBytes);
        }
    }

    /**
     * Returns the delta for a time that is {@code before} now. The later of two concurrent changes decides, and a time in the future gives way to the
     * present, as in Linux. A time that the slightly faster clock of another node has set only advances, because setting it would exclude all other
     * changes of the directory.
     */
    private Delta present(int slot, long before) {
        if (!m.isFuture(before)) {
            return Delta.max(slot, m.nowNs());
        }
        return m.changes.shared.skew.explains(before - m.nowNs())
                ? Delta.max(slot, before + 1)
                : Delta.set(slot, m.nowNs());
    }

    private void writeScope(long scope, OnScope on) {
        long bytes = on.bytes;
        long inodes = on.inodes;
        if (bytes == 0 && inodes == 0) {
            return;
        }
        if (m.changes.defersQuotas()) {
            m.changes.usage.addDeferred(m.mount, scope, bytes, inodes, on.freeInodes);
            return;
        }
        Usage limits = QuotaCheck.applicable(m.quotas().limits(scope), refusable(bytes, on.freeBytes),
                refusable(inodes, on.freeInodes));
        if (!limits.equals(Usage.UNLIMITED)) {
            QuotaCheck.require(m, scope, new Usage(bytes, inodes), limits, m.changes.usage.of(m.mount, scope).taken());
        }
        m.changes.shared.counters.usageMutations.increment();
        // A client's transaction may commit under limits that are set later.
        boolean anyLimit = m.changes.usage.isInteractive();
        m.changes.usage.add(m.mount, scope, bytes, inodes,
                anyLimit ? refusable(bytes, on.freeBytes) : limits.bytes() != Long.MAX_VALUE,
                anyLimit ? refusable(inodes, on.freeInodes) : limits.inodes() != Long.MAX_VALUE);
    }

    private static boolean refusable(long growth, long free) {
        return growth > 0 && growth - free > 0;
    }
}
