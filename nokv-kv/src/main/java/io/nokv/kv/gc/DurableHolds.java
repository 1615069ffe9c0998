package io.nokv.kv.gc;

import io.nokv.control.time.Timestamp;
import java.util.function.Supplier;

/**
 * The holds that are stored as rows, such as those of snapshots and journals. Every store pulls them in each round of garbage collection, after it has
 * noted its {@linkplain SafePoint.Hold holds in memory}. The writer of such a row must hold its versions in memory until the row is committed.
 *
 * <p>Both suppliers read the latest version and may wait. If one throws {@link io.nokv.base.error.NokvException}, the round gives up no version.
 *
 * @param versions reads the versions that must stay readable
 * @param changesNeededAfter reads the version above which the change log must stay, or {@link Timestamp#MAX}
 */
public record DurableHolds(Supplier<ReadableVersions> versions, Supplier<Timestamp> changesNeededAfter) {
    /** The holds of a store until its owner has said how to read them. They keep everything. */
    public static final DurableHolds UNKNOWN = new DurableHolds(() -> ReadableVersions.ALL, () -> Timestamp.ZERO);

    /** The holds of a store whose rows refer to no version. */
    public static final DurableHolds NONE = new DurableHolds(() -> ReadableVersions.NONE, () -> Timestamp.MAX);
}
