package io.nokv.server.doctor;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.AclMismatches;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One page of the inodes whose access ACL and mode disagree, in the latest version or in a snapshot, so that only what both allow is granted.
 *
 * @param inodes a sentence about each inode
 * @param next the start of the next page, or null at the end
 */
public record AclReport(List<String> inodes, @Nullable Position next) {
    private static final int MAX_LISTED_VERSIONS = 5;

    /** A mount number, an index among the mount's versions from the oldest on, and an inode. */
    public record Position(long mount, int index, long inode) {
        public static final Position FIRST = new Position(0, 0, 0);
    }

    public static AclReport read(TxnRunner store, Position from) {
        View latest = store.latest();
        Mounts.Registered mount = Mounts.registered(latest).stream().filter(one -> one.mount() >= from.mount)
                .min(Comparator.comparingLong(Mounts.Registered::mount)).orElse(null);
        if (mount == null) {
            return new AclReport(List.of(), null);
        }
        List<NamespaceReads> versions = Stream
                .concat(SettingsRows.snapshots(latest, mount.mount()).keySet().stream()
                        .mapToLong(RowKey.Snapshot::version).sorted().distinct().mapToObj(store::viewAt),
                        Stream.of(latest))
                .filter(view -> !SettingsRows.hasLegacyRights(view, mount.mount()))
                .map(view -> new NamespaceReads(view, mount.mount(), mount.name())).toList();
        Position nextMount = new Position(mount.mount() + 1, 0, 0);
        if (from.index >= versions.size()) {
            return new AclReport(List.of(), nextMount);
        }
        NamespaceReads scanned = versions.get(from.index);
        AclMismatches.Page page = AclMismatches.find(scanned, from.inode);
        List<String> inodes = new ArrayList<>();
        for (long inode : page.inodes()) {
            List<NamespaceReads> affected = versions.stream().filter(reads -> AclMismatches.disagrees(reads, inode))
                    .toList();
            if (affected.getFirst().equals(scanned)) {
                inodes.add(describe(inode, affected.reversed(), latest.version()));
            }
        }
        if (page.next() != 0) {
            return new AclReport(inodes, new Position(mount.mount(), from.index, page.next()));
        }
        // No release creates such an inode in format 3, so the oldest version in that format has those of all later ones.
        return new AclReport(inodes,
                SettingsRows.isLegacy(scanned.view, mount.mount())
                        ? new Position(mount.mount(), from.index + 1, 0)
                        : nextMount);
    }

    private static String describe(long inode, List<NamespaceReads> newestFirst, long latest) {
        NamespaceReads newest = newestFirst.getFirst();
        List<String> places = newestFirst.stream().limit(MAX_LISTED_VERSIONS)
                .map(reads -> reads.view.version() == latest
                        ? "the latest version"
                        : "snapshot " + reads.view.version())
                .toList();
        return "inode " + inode + " of mount " + newest.mountName + " (" + path(newest, inode) + ") has mode 0"
                + Integer.toOctalString(newest.getAttr(inode).mode()) + " and an ACL that disagrees with it, in "
                + String.join(", ", places)
                + (newestFirst.size() > places.size() ? " and " + (newestFirst.size() - places.size()) + " more" : "");
    }

    private static String path(NamespaceReads reads, long inode) {
        try {
            return NameEscapes.escape(reads.pathOf(inode));
        } catch (NamespaceException _) {
            return "no path";
        }
    }
}
