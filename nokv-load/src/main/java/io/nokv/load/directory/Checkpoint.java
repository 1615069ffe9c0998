package io.nokv.load.directory;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreePaths;
import java.util.ArrayList;
import java.util.List;

/**
 * The state that a follower stores for its successor.
 *
 * @param host the host that has all recorded mounts; empty if unknown
 */
record Checkpoint(String host, List<Checkpoint.Saved> comparisons) {
    private static final int VERSION = 1;

    /**
     * A running comparison.
     *
     * @param request see {@link Mirror.Scan}
     * @param version a version of the database from before its start
     * @param others the subtrees that wait besides those after the position
     */
    record Saved(String root, long request, long version, long entries, long repaired, boolean hasFailed,
            Sweep.Position position, List<String> others) {}

    /** Omits the comparisons that do not fit, which a successor starts anew. */
    String encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).bytes(BytePaths.bytes(host));
        for (Saved each : comparisons) {
            ByteWriter one = new ByteWriter().varint(each.others.size());
            each.others.forEach(path -> one.bytes(BytePaths.bytes(path)));
            one.bytes(BytePaths.bytes(each.root)).varint(each.request).varint(each.version).varint(each.entries)
                    .varint(each.repaired)
                    .u8(each.hasFailed ? 1 : 0).bytes(BytePaths.bytes(each.position.directory()))
                    .bytes(BytePaths.bytes(each.position.after()));
            if (out.size() + one.size() <= SourceScans.MAX_CHECKPOINT_BYTES) {
                out.raw(one.toBytes());
            }
        }
        return BytePaths.of(out.toBytes());
    }

    /** Returns an empty checkpoint for a text that this release cannot read. The follower then compares everything. */
    static Checkpoint decode(String text) {
        Checkpoint none = new Checkpoint("", List.of());
        ByteReader in = new ByteReader(BytePaths.bytes(text));
        try {
            return text.isEmpty() || in.u8() != VERSION
                    ? none
                    : new Checkpoint(BytePaths.of(in.bytes()), readComparisons(in));
        } catch (NokvException _) {
            return none;
        }
    }

    private static List<Saved> readComparisons(ByteReader in) {
        List<Saved> all = new ArrayList<>();
        while (in.remaining() > 0) {
            List<String> others = new ArrayList<>();
            for (long left = in.varint(); left > 0; left--) {
                others.add(readPath(in));
            }
            all.add(new Saved(readPath(in), in.varint(), in.varint(), in.varint(), in.varint(), in.u8() != 0,
                    new Sweep.Position(readPath(in), readPath(in)), others));
        }
        return all;
    }

    /** Any user who may follow the source can store a checkpoint, so a path must not lead out of the source. */
    private static String readPath(ByteReader in) {
        byte[] path = in.bytes();
        if (path.length > 0 && !BytePaths.of(path).equals(Sweep.END) && TreePaths.problem(path) != null) {
            throw new NokvException(FailureCode.CORRUPTION, "the checkpoint of the source has an invalid path");
        }
        return BytePaths.of(path);
    }
}
