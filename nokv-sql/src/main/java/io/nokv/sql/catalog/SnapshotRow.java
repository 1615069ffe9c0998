package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A source row of the table {@code snapshots}.
 *
 * @param heldBytes returns the space of a snapshot, or null if it is unknown. Its first call samples the store, so only that column calls it
 * @param heldBlobBytes returns the size of the blobs that a snapshot holds, in the same way
 */
public record SnapshotRow(SnapshotInfo info, Function<SnapshotInfo, @Nullable Long> heldBytes,
        Function<SnapshotInfo, @Nullable Long> heldBlobBytes) {
    /** Returns the snapshot of a source row of the table, or of a table function that has its first columns. */
    static SnapshotInfo infoOf(Object source) {
        return source instanceof SnapshotRow row ? row.info : (SnapshotInfo) source;
    }

    /** Returns the versions of a snapshot's parents as a text, or null if it was published without a lineage. */
    static @Nullable String parents(Object source) {
        SnapshotInfo.Fixed fixed = infoOf(source).fixed();
        List<Long> parents = fixed == null ? null : fixed.parents();
        return parents == null ? null : parents.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Returns a property of a fixed snapshot, or null for another. */
    static @Nullable String ofFixed(Object source, Function<SnapshotInfo.Fixed, String> property) {
        SnapshotInfo.Fixed fixed = infoOf(source).fixed();
        return fixed == null ? null : property.apply(fixed);
    }
}
