package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.record.session.SessionRecord;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The check for objects that are attached to one directory. It costs a few point reads, and scans of the mount's drafts and consumers. Thread-safe.
 */
public final class Attachments {
    private record Directory(long mount, long inode) {}

    private final TopicCache<Set<Directory>> granted;

    public Attachments(TxnRunner runner) {
        this.granted = new TopicCache<>(runner, Topic.USERS.of(Keys.SYSTEM_MOUNT));
    }

    /**
     * Returns the kinds that are attached to the directory itself at the version of {@code reads}. It adds no conflict checks. A concurrent new quota
     * or authority conflicts with every change of the mount anyway.
     */
    public Set<OwnedKind> of(NamespaceReads reads, long directory) {
        Set<OwnedKind> kinds = EnumSet.allOf(OwnedKind.class);
        kinds.removeIf(kind -> !has(reads, directory, kind));
        return kinds;
    }

    /** Returns those of some inodes that are directories with an attachment or a session. */
    public DirectoryAttachments find(NamespaceReads reads, List<Long> inodes) {
        Set<Long> served = served(reads);
        List<Long> attached = new ArrayList<>();
        List<Long> withGrant = new ArrayList<>();
        for (long inode : inodes) {
            Set<OwnedKind> kinds = inode > 0 && Inodes.mayBeDirectory(inode) ? of(reads, inode) : Set.of();
            if (!kinds.isEmpty() || (inode != 0 && served.contains(inode))) {
                attached.add(inode);
            }
            if (kinds.contains(OwnedKind.GRANT)) {
                withGrant.add(inode);
            }
        }
        return new DirectoryAttachments(attached, withGrant);
    }

    /** Returns the directories that a session serves, as the root of a file system. */
    public static Set<Long> served(NamespaceReads reads) {
        Set<Long> served = new HashSet<>();
        PrefixScan.forEach(reads.view, Keys.sessions(reads.mount),
                (key, value) -> served.add(NamespaceReads.decoded(key, value, SessionRecord::decode).directory()));
        return served;
    }

    private boolean has(NamespaceReads reads, long directory, OwnedKind kind) {
        View view = reads.view;
        long mount = reads.mount;
        return switch (kind) {
            case GRANT ->
                granted.get(view.version(), () -> readGranted(view)).contains(new Directory(mount, directory));
            case QUOTA -> view.get(Keys.quota(mount, directory)) != null;
            case SCHEDULE -> view.get(Keys.snapshotSchedule(mount, directory)) != null;
            case SNAPSHOT -> {
                try (View.Rows rows = view.scan(Keys.snapshot(mount, directory, 0),
                        Keys.snapshot(mount, directory, Long.MAX_VALUE), false)) {
                    yield rows.next();
                }
            }
            case DRAFT -> scanFinds(reads, RowKind.DRAFT, directory);
            case CONSUMER -> scanFinds(reads, RowKind.JOURNAL, directory);
            case SOURCE -> view.get(SourceRecord.key(mount, directory)) != null;
            case AUTHORITY -> scanFinds(reads, RowKind.MOUNT, directory);
            case OWNER_QUOTA, INDEX, VIEW, TABLE, TABLE_SETTING, JOURNAL, STORAGE, TRASH -> false;
        };
    }

    private static boolean scanFinds(NamespaceReads reads, RowKind rows, long directory) {
        boolean[] found = {false};
        new OwnedRows(reads, object -> found[0] |= object.directories().contains(directory)).scan(rows);
        return found[0];
    }

    private static Set<Directory> readGranted(View view) {
        Set<Directory> directories = new HashSet<>();
        PrefixScan.forEach(view, Keys.userPrefix(),
                (key, value) -> NamespaceReads.decoded(key, value, UserRecord::decode)
                        .grantsInForce()
                        .forEach(grant -> directories.add(new Directory(grant.mount(), grant.directory()))));
        return directories;
    }
}
