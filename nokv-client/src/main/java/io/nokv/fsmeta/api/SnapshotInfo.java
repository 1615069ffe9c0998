package io.nokv.fsmeta.api;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A published version of a subtree: reads at {@code readVersion} give the same answers until it is retired.
 *
 * @param owner the id of the user who published it, or {@link Principals#NO_ID}; it is not sent to clients
 * @param expiresAtMillis when it is retired automatically; 0 for never
 * @param keepsHistory whether all later versions stay readable too; see {@link SnapshotRetention}
 * @param fixed null unless it is a {@linkplain Namespace#createFixedSnapshot fixed} snapshot
 */
public record SnapshotInfo(String mount, long rootInode, long readVersion, String label, long createdAtMillis,
        long owner, long expiresAtMillis, boolean keepsHistory, @Nullable Fixed fixed) {
    /**
     * The properties that only a fixed snapshot has.
     *
     * @param path the absolute path of its directory at its version
     * @param parents the versions from which it was published; null unless it is a version of a tracked dataset
     * @param shownAt the version at which its directory last got its tree, or {@link #AT_CREATION}, or {@link #NEVER}
     */
    public record Fixed(EntryPath path, String message, String author, @Nullable List<Long> parents, long shownAt) {
        /** The {@code shownAt} of a snapshot of the live directory. */
        public static final long AT_CREATION = 0;
        /** The {@code shownAt} of a version of a branch. */
        public static final long NEVER = -1;
        public static final int MAX_MESSAGE_BYTES = 4_096;
        public static final int MAX_AUTHOR_BYTES = 255;

        /** Creates the properties of a snapshot of the live directory. */
        public Fixed(EntryPath path, String message, String author, @Nullable List<Long> parents) {
            this(path, message, author, parents, AT_CREATION);
        }

        /** Creates the properties of a snapshot whose parents, if it has any, are named only in its message. */
        public Fixed(EntryPath path, String message, String author) {
            this(path, message, author, Lineage.parentsIn(message));
        }

        /** Returns these properties without the line in which releases 0.8.0 and 0.9.0 have repeated the parents. */
        public Fixed withoutLineOfParents() {
            return parents != null && parents.equals(Lineage.parentsIn(message))
                    ? new Fixed(path, Lineage.withoutParents(message), author, parents, shownAt)
                    : this;
        }
    }

    /** The longest lifetime of a snapshot that expires: 100 years. */
    public static final long MAX_TTL_MILLIS = 36_525L * 86_400_000;

    /** Creates a snapshot that is not fixed. */
    public SnapshotInfo(String mount, long rootInode, long readVersion, String label, long createdAtMillis, long owner,
            long expiresAtMillis, boolean keepsHistory) {
        this(mount, rootInode, readVersion, label, createdAtMillis, owner, expiresAtMillis, keepsHistory, null);
    }

    /** Creates a snapshot that does not expire. */
    public SnapshotInfo(String mount, long rootInode, long readVersion, String label, long createdAtMillis, long owner,
            long expiresAtMillis) {
        this(mount, rootInode, readVersion, label, createdAtMillis, owner, expiresAtMillis, false);
    }

    public SnapshotInfo(String mount, long rootInode, long readVersion, String label, long createdAtMillis,
            long owner) {
        this(mount, rootInode, readVersion, label, createdAtMillis, owner, 0);
    }

    /** Creates a snapshot without an owner. */
    public SnapshotInfo(String mount, long rootInode, long readVersion, String label, long createdAtMillis) {
        this(mount, rootInode, readVersion, label, createdAtMillis, Principals.NO_ID);
    }

    public boolean isFixed() {
        return fixed != null;
    }

    /** Returns the snapshots that a label means: the newest one of each directory that has the label. The empty label means none. */
    public static List<SnapshotInfo> labelled(List<SnapshotInfo> snapshots, String label) {
        Map<Long, SnapshotInfo> newest = new TreeMap<>();
        for (SnapshotInfo snapshot : snapshots) {
            if (!label.isEmpty() && snapshot.label.equals(label)) {
                newest.merge(snapshot.rootInode, snapshot, (a, b) -> a.readVersion > b.readVersion ? a : b);
            }
        }
        return List.copyOf(newest.values());
    }

    /** Returns the version at which the directory last got the tree of this snapshot, or {@link Fixed#NEVER}. */
    public long shownAt() {
        return fixed == null || fixed.shownAt == Fixed.AT_CREATION ? readVersion : fixed.shownAt;
    }

    /** Returns whether one of a dataset's labels was published as a version with parents. */
    public static boolean areTracked(List<SnapshotInfo> labels) {
        return labels.stream().anyMatch(label -> label.fixed != null && label.fixed.parents != null);
    }

    /** Returns whether this is the result of a {@link VersionMerge}, which no list of snapshots has. */
    public boolean isTrial() {
        return fixed != null && expiresAtMillis != 0;
    }

    /** Returns the one of a dataset's labels that its path shows, or null. The directory may have changed since. */
    public static @Nullable SnapshotInfo shown(List<SnapshotInfo> labels) {
        return labels.stream().filter(one -> one.shownAt() != Fixed.NEVER)
                .max(Comparator.comparingLong(SnapshotInfo::shownAt).thenComparingLong(SnapshotInfo::readVersion))
                .orElse(null);
    }
}
