package io.nokv.fsmeta.exec.change;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of one mount that their creators have made private. Their earlier versions are private too, except below a fixed snapshot. Each such file has
 * a row, which outlives the file, because its versions do. Not thread-safe.
 */
public final class ClosedVersions {
    private final View latest;
    private final Horizons horizons;
    private final String mountName;
    private final long mount;
    private final long version;
    private final boolean hasRows;
    /** The roots of the fixed snapshots of the version; null until a file needs them. */
    private @Nullable List<Long> fixedRoots;

    /** @param version the version whose files are tested, or 0 if no snapshot exempts a file */
    public ClosedVersions(View latest, Horizons horizons, String mountName, long mount, long version) {
        this.latest = latest;
        this.horizons = horizons;
        this.mountName = mountName;
        this.mount = mount;
        this.version = version;
        this.hasRows = PrefixScan.firstKey(latest, Keys.closedVersions(mount)) != null;
    }

    /** Updates the row of a file whose mode or creator may have changed. */
    static void update(MountChanges m, long inode, InodeBody before, InodeBody after) {
        long was = before.creator().privateTo(before.mode());
        long is = after.creator().privateTo(after.mode());
        if (was == is || after.type() != FileType.FILE) {
            return;
        }
        byte[] key = Keys.closedVersions(m.mount, inode);
        if (is == Principals.NO_ID || !before.creator().equals(after.creator())) {
            // A login that takes over a shared file has no claim to its earlier versions.
            if (was != Principals.NO_ID && m.txn.get(key) != null) {
                m.txn.delete(key);
            }
        } else if (m.hasPrivateFiles() && m.changes.shared.runner.isActive(FormatFeature.CLOSED_VERSIONS)) {
            m.txn.put(key, NumberRecord.encode(RowKind.CLOSED_VERSIONS, is));
        }
    }

    /** Returns whether a state of a file is closed to a login. */
    public boolean excludes(long login, Attributes state) {
        byte[] key = Keys.closedVersions(mount, state.inode());
        byte[] row = hasRows && state.mayBeClosedTo(login) ? latest.get(key) : null;
        return row != null
                && NamespaceReads.decoded(key, row,
                        value -> NumberRecord.decode(value, RowKind.CLOSED_VERSIONS)) != login
                && !isFixed(state.inode());
    }

    private boolean isFixed(long inode) {
        if (fixedRoots == null) {
            fixedRoots = SettingsRows.snapshots(latest, mount).entrySet().stream()
                    .filter(each -> each.getKey().version() == version && each.getValue().fixed() != null)
                    .map(each -> each.getKey().root()).toList();
        }
        return fixedRoots.stream().anyMatch(root -> horizons.isInTree(mount, mountName, version, root, inode));
    }
}
