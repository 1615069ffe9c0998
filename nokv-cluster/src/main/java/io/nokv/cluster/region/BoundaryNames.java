package io.nokv.cluster.region;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.TimeLimit;
import io.nokv.control.regions.Boundary;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.runtime.KeyPosition;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Names the boundaries of regions for one listing. Looking up paths needs the leaders of their directories, and a listing must also work when these are
 * missing. So the lookups share a deadline, after which directories are named by inode number. Thread-safe.
 */
public final class BoundaryNames {
    private static final long LOOKUPS_NANOS = 2_000_000_000L;

    private final NavigableMap<Long, String> mounts;
    private final @Nullable LocalNamespace namespace;
    private final LongSupplier nowNanos;
    private final long endNanos;

    /** @param namespace null to look up no paths */
    public BoundaryNames(NavigableMap<Long, String> mounts, @Nullable LocalNamespace namespace, LongSupplier nowNanos) {
        this.mounts = mounts;
        this.namespace = namespace;
        this.nowNanos = nowNanos;
        this.endNanos = nowNanos.getAsLong() + LOOKUPS_NANOS;
    }

    /** Returns names that identify mounts and directories by their numbers. */
    public static BoundaryNames numbered() {
        return new BoundaryNames(Collections.emptyNavigableMap(), null, () -> 0);
    }

    public NavigableMap<Long, String> mounts() {
        return mounts;
    }

    /** Returns the name of a boundary; empty for the start of the root. */
    public String of(Boundary boundary) {
        if (boundary.key().length == 0) {
            return "";
        }
        KeyPosition position = KeyPosition.of(boundary);
        String mount = mounts.get(position.mount());
        String name = mount == null ? "#" + position.mount() : mount;
        if (position.isDirectory()) {
            name += ":" + (mount == null ? "#" + position.directory() : pathOf(mount, position.directory()));
        }
        if (position.afterName() != null) {
            return name + " after " + position.afterName();
        }
        return position.isInsideGroup() ? name + " (continued)" : name;
    }

    private String pathOf(String mount, long directory) {
        LocalNamespace source = namespace;
        if (source == null || leftNanos() <= 0) {
            return "#" + directory;
        }
        return TimeLimit.within(this::leftNanos, () -> {
            try (NamespaceView view = source.view(0)) {
                return NameEscapes.escape(view.pathOf(mount, directory));
            } catch (NamespaceException | NokvException e) {
                // The directory was removed, or a region on its path has no leader.
                return "#" + directory;
            }
        });
    }

    private long leftNanos() {
        return endNanos - nowNanos.getAsLong();
    }
}
