package io.nokv.control.time;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A commit's declarations about cached state. A topic is a number that names some rarely changed rows, such as the settings of a mount.
 *
 * @param announced the topics that the commit changes
 * @param required topics that must not have changed, each with the version after which a change rejects the commit
 */
public record Topics(List<Long> announced, Map<Long, Timestamp> required) {
    public static final Topics NONE = new Topics(List.of(), Map.of());
    /** A required topic that stands for all topics. */
    public static final long ANY = Long.MIN_VALUE;
    /**
     * A required topic that changes with every commit which requires or announces a topic, and in a cluster with every commit. Only a commit that announces
     * a topic may require it, because the others are validated without the timestamp service.
     */
    public static final long COMMITS = Long.MIN_VALUE + 1;

    public void write(ByteWriter out) {
        out.varint(announced.size());
        announced.forEach(out::u64);
        out.varint(required.size());
        new TreeMap<>(required).forEach((topic, version) -> out.u64(topic).u64(version.value()));
    }

    public static Topics read(ByteReader in) {
        List<Long> announced = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            announced.add(in.u64());
        }
        Map<Long, Timestamp> required = new TreeMap<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            required.put(in.u64(), new Timestamp(in.u64()));
        }
        return new Topics(announced, required);
    }
}
