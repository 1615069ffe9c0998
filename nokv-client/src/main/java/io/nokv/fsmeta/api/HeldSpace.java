package io.nokv.fsmeta.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The estimated space of a mount's snapshots and drafts, for a listing. It is requested once, at the first use. Thread-safe. */
public final class HeldSpace {
    private final Supplier<List<SnapshotRetention.Space>> source;
    /** The bytes by root and version; null before the first use. */
    private volatile @Nullable Map<List<Long>, Long> estimates;

    public HeldSpace(Namespace namespace, String mount) {
        this(() -> namespace.retention().estimateSpace(mount));
    }

    private HeldSpace(Supplier<List<SnapshotRetention.Space>> source) {
        this.source = source;
    }

    /** Returns the sizes of the held blobs instead of those of the rows. */
    public static HeldSpace ofBlobs(Namespace namespace, String mount) {
        return new HeldSpace(() -> namespace.retention().measureBlobs(mount));
    }

    /** Returns null if the snapshot has been retired, or the user may not see its space. */
    public @Nullable Long of(SnapshotInfo snapshot) {
        return of(snapshot.rootInode(), snapshot.readVersion());
    }

    /** Returns the space of a draft's base, or null as for a snapshot. */
    public @Nullable Long of(DraftInfo draft) {
        return of(draft.inode(), draft.baseVersion());
    }

    private @Nullable Long of(long root, long version) {
        Map<List<Long>, Long> known = estimates;
        if (known == null) {
            known = request();
            estimates = known;
        }
        return known.get(List.of(root, version));
    }

    private Map<List<Long>, Long> request() {
        Map<List<Long>, Long> found = new HashMap<>();
        try {
            source.get().forEach(space -> found.put(List.of(space.rootInode(), space.readVersion()), space.bytes()));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
        }
        return found;
    }
}
