package io.nokv.fsmeta.runtime;

import io.nokv.fsmeta.record.Keys;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Which mounts lie in which region: all rows of a mount are in one. */
public final class MountRegions {
    private MountRegions() {}

    /** Whether {@code range}, of a region, has the mount with this number. */
    public static boolean has(KeyRange range, long mount) {
        return range.contains(VersionedKey.escapedBeginning(Keys.mountPrefix(mount)));
    }

    /** Where a region with {@code range} is to be cut so that the mount gets one of its own; empty when it has. */
    public static List<byte[]> cuts(KeyRange range, long mount) {
        return Stream.of(Keys.mountPrefix(mount), Keys.mountPrefix(mount + 1)).filter(prefix -> {
            byte[] boundary = VersionedKey.escapedBeginning(prefix);
            return range.contains(boundary) && !Arrays.equals(range.from(), boundary);
        }).toList();
    }
}
