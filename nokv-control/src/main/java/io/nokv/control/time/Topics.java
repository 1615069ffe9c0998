package io.nokv.control.time;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A commit's declarations about cached state. A topic is a number that names some rarely changed rows, such as the settings of a mount.
 *
 * @param announced the topics that the commit changes
 * @param required topics that must not have changed, each with the version after which a change rejects the commit
 * @param footprint a summary of the writes, which the {@link FootprintCheck} must admit; null for none
 */
@SuppressWarnings("ArrayRecordComponent") // Footprints are never compared.
public record Topics(List<Long> announced, Map<Long, Timestamp> required, byte @Nullable [] footprint) {
    public static final Topics NONE = new Topics(List.of(), Map.of());
    /** A required topic that stands for all topics. */
    public static final long ANY = Long.MIN_VALUE;
    /**
     * A required topic that changes with every commit which requires or announces a topic, and in a cluster with every commit. Only a commit that announces
     * a topic may require it, because the others are validated without the timestamp service.
     */
    public static final long COMMITS = Long.MIN_VALUE + 1;
    /** The topic that is reported as outdated if the {@link FootprintCheck} rejects a commit. */
    public static final long FOOTPRINT = Long.MIN_VALUE + 2;

    /** Creates declarations without a footprint. */
    public Topics(List<Long> announced, Map<Long, Timestamp> required) {
        this(announced, required, null);
    }

    /** Returns whether only the timestamp service can validate the commit. A node validates other commits with its copy of the marks. */
    boolean needsService() {
        return !announced.isEmpty() || footprint != null;
    }

    public void write(ByteWriter out) {
        out.varint(announced.size());
        announced.forEach(out::u64);
        out.varint(required.size() + (footprint == null ? 0 : 1));
        new TreeMap<>(required).forEach((topic, version) -> out.u64(topic).u64(version.value()));
        if (footprint != null) {
            out.u64(FOOTPRINT).bytes(footprint);
        }
    }

    public static Topics read(ByteReader in) {
        List<Long> announced = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            announced.add(in.u64());
        }
        Map<Long, Timestamp> required = new TreeMap<>();
        byte[] footprint = null;
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            long topic = in.u64();
            if (topic == FOOTPRINT) {
                footprint = in.bytes();
            } else {
                required.put(topic, new Timestamp(in.u64()));
            }
        }
        return new Topics(announced, required, footprint);
    }
}
