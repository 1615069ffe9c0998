package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.watch.Annotations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;

/**
 * The sum of the deltas that one store has logged for a mount between two versions. Its size depends on the changed directories, not on the commits.
 * Counters add up in any order. A new parent keeps the version of its commit, because another store may have logged a later one. Not thread-safe.
 */
public final class DeltaSums {
    private final long mount;
    private final DirectoryDeltas sum = new DirectoryDeltas();
    /** The version of the last change of each directory's parent. */
    private final Map<Long, Long> movedAt = new HashMap<>();
    /** The encoded records by version. */
    private final Map<Long, ByteWriter> records = new TreeMap<>();
    private long newest;

    public DeltaSums(long mount) {
        this.mount = mount;
    }

    /** Passes the mount of each delta in an annotation to {@code consumer}. */
    public static void mounts(byte[] annotation, LongConsumer consumer) {
        decode(annotation, (mount, _, _, _, _, _, _, _) -> consumer.accept(mount));
    }

    /** Returns an annotation with only the deltas of {@code mount}, or none if there are no such deltas. */
    public static List<byte[]> select(byte[] annotation, long mount) {
        ByteWriter out = new ByteWriter(32);
        decode(annotation, (of, directory, parent, entries, directories, inodes, bytes, allocated) -> {
            if (of == mount) {
                PendingDeltas.write(out, mount, directory, parent, entries, directories, inodes, bytes, allocated);
            }
        });
        return out.size() == 0 ? List.of() : List.of(Annotations.ofDeltas(out.toBytes()));
    }

    private static void decode(byte[] annotation, PendingDeltas.Reader reader) {
        ByteReader in = Annotations.deltas(annotation);
        if (in != null) {
            PendingDeltas.decode(in, reader);
        }
    }

    /** Adds a result of {@link #select}. Versions must ascend. */
    public void add(long version, byte[] selected) {
        newest = version;
        decode(selected, (_, directory, parent, entries, directories, inodes, bytes, allocated) -> {
            if (directory == DirectoryDeltas.NOT_INLINE) {
                // The reader does not use a sum that includes such a commit.
                PendingDeltas.write(at(version), mount, directory, parent, entries, directories, inodes, bytes,
                        allocated);
                return;
            }
            sum.add(directory, parent, entries, directories, inodes, bytes, allocated);
            if (parent != DirectoryDeltas.SAME_PARENT) {
                movedAt.put(directory, version);
            }
        });
    }

    private ByteWriter at(long version) {
        return records.computeIfAbsent(version, _ -> new ByteWriter(32));
    }

    /** Passes the sum as annotations with their versions, in ascending order. The last has the version of the last commit. Call it once. */
    public void forEach(ObjLongConsumer<byte[]> consumer) {
        sum.byDirectory.forEach((directory, d) -> PendingDeltas.write(at(movedAt.getOrDefault(directory, newest)),
                mount, directory, d.parent, d.entries, d.directories, d.inodes, d.bytes, d.allocated));
        if (newest != 0 && !records.containsKey(newest)) {
            // The reader needs the version of the last change.
            long any = Objects.requireNonNull(sum.byDirectory.keySet().iterator().next());
            PendingDeltas.write(at(newest), mount, any, DirectoryDeltas.SAME_PARENT, 0, 0, 0, 0, 0);
        }
        records.forEach((version, out) -> consumer.accept(Annotations.ofDeltas(out.toBytes()), version));
    }
}
