package io.nokv.fsmeta.record.blob;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;

/**
 * The versions of a mount whose blobs are kept: all from {@code horizon} on, and the pinned ones below it. A mount has this row from its first upload on.
 *
 * @param pinned ascending. From format 4 on, they are stored as rows of their own
 * @param trees the versions of which only the blobs below one directory are needed, with that directory or {@link #WHOLE_MOUNT}. They are stored as
 *        rows of their own, and can also be at or above the horizon
 * @param linked the versions among {@code trees} that also need the blobs which the tree's symlinks reach. They are stored as rows of their own
 */
public record HorizonRecord(long horizon, List<Long> pinned, NavigableMap<Long, Long> trees,
        NavigableSet<Long> linked) {
    /** The directory of a version at which several unrelated trees are pinned. Such a version is pinned as a whole. */
    public static final long WHOLE_MOUNT = 0;
    /** Above all versions. */
    private static final long FIRST_TREE_PIN = 1L << 61;
    public static final HorizonRecord FIRST = new HorizonRecord(0, List.of());

    public HorizonRecord(long horizon, List<Long> pinned) {
        this(horizon, pinned, Collections.emptyNavigableMap(), Collections.emptyNavigableSet());
    }

    /** Returns the <i>pin</i> that stands for one tree at a version. The pin of all blobs of a version is the version itself. */
    public static long treePin(long version) {
        return FIRST_TREE_PIN + version;
    }

    public static boolean isTreePin(long pin) {
        return pin >= FIRST_TREE_PIN;
    }

    public static long versionOf(long pin) {
        return isTreePin(pin) ? pin - FIRST_TREE_PIN : pin;
    }

    /** Returns whether all blobs of a version are kept. */
    public boolean keeps(long version) {
        return version >= horizon || Collections.binarySearch(pinned, version) >= 0;
    }

    /** Returns the highest pinned version that is at least {@code from} and below {@code to}, or 0. */
    public long lastPinned(long from, long to) {
        int found = Collections.binarySearch(pinned, to);
        int below = (found >= 0 ? found : -found - 1) - 1;
        return below >= 0 && pinned.get(below) >= from ? pinned.get(below) : 0;
    }

    public byte[] encode() {
        ByteWriter out = ValueHeader.write(RowKind.HORIZON).varint(horizon).varint(pinned.size());
        long last = 0;
        for (long version : pinned) {
            out.varint(version - last);
            last = version;
        }
        return out.toBytes();
    }

    public static HorizonRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.HORIZON);
        long horizon = in.varint();
        List<Long> pinned = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            pinned.add(in.varint() + (pinned.isEmpty() ? 0 : pinned.getLast()));
        }
        ValueHeader.end(in, version);
        return new HorizonRecord(horizon, List.copyOf(pinned));
    }
}
