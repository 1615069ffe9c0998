package io.nokv.load.directory;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log of the labelled entries whose paths other files take. It is stored in the namespace until their labels have moved, so an
 * interruption loses none. Each chunk of a log is an extended attribute of an empty directory {@code .nokv-displaced/LOG.NUMBER}. A log without its
 * first chunk is obsolete. Thread-safe: the logs of a tree share their directory, so they all lock the tree's {@link TreeEdits}.
 */
final class DisplacedEntries {
    static final String PATH = ".nokv-displaced";

    private static final XattrName CHUNK = XattrName.of("nokv.displaced");
    private static final int CHUNK_BYTES = 60_000;
    private static final int REMOVALS_PER_TRANSACTION = 500;
    /** The first byte of a chunk says whether it ends with a whole record. */
    private static final int CONTINUED = 0;
    private static final int COMPLETE = 1;

    private final TreeEdits edits;
    private final String id = UUID.randomUUID().toString();
    /** The names of this log's chunks, and of those that it has taken over, in their order. */
    private final List<String> names = new ArrayList<>();
    private ByteWriter pending = new ByteWriter();
    private int chunks;
    private boolean usesDirectory;

    DisplacedEntries(TreeEdits edits) {
        this.edits = edits;
    }

    /** Returns whether a stored entry is the directory of the logs, and not an entry of that name that came from the source. */
    static boolean isDirectory(String path, Entry stored) {
        return path.equals(PATH) && stored.attributes().isDirectory() && stored.attributes().facts().inode() == 0;
    }

    String id() {
        return id;
    }

    private @Nullable Entry findDirectory() {
        Entry stored = edits.find(List.of(PATH)).get(PATH);
        return stored != null && isDirectory(PATH, stored) ? stored : null;
    }

    /** Takes over the logs that an interruption has left, which are all but the {@code open} ones, and passes their records to {@code visitor}. */
    void resume(Set<String> open, Consumer<byte[]> visitor) {
        Map<String, Long> left = new TreeMap<>();
        synchronized (edits) {
            usesDirectory = findDirectory() != null;
            if (usesDirectory) {
                edits.list(List.of(PATH), (_, chunk) -> left.put(BytePaths.of(chunk.name().bytes()), chunk.inode()));
            }
            left.keySet().removeIf(name -> !name.matches("[-0-9a-f]{36}\\.\\d{10}") || open.contains(logOf(name)));
            names.addAll(left.keySet());
        }
        ByteWriter records = new ByteWriter();
        for (Map.Entry<String, Long> chunk : left.entrySet()) {
            if (!left.containsKey(nameOf(logOf(chunk.getKey()), 0))) {
                continue;
            }
            for (Xattr xattr : edits.labelsOf(List.of(chunk.getValue())).getOrDefault(chunk.getValue(), List.of())) {
                if (xattr.name().equals(CHUNK)) {
                    byte[] value = xattr.value();
                    records.raw(Arrays.copyOfRange(value, 1, value.length));
                    if (value[0] == COMPLETE) {
                        ByteReader in = new ByteReader(Arrays.copyOf(records.array(), records.size()));
                        while (in.remaining() > 0) {
                            visitor.accept(in.bytes());
                        }
                        records = new ByteWriter();
                    }
                }
            }
        }
    }

    private static String nameOf(String log, int number) {
        return String.format(Locale.ROOT, "%s.%010d", log, number);
    }

    private static String logOf(String name) {
        return name.substring(0, name.indexOf('.'));
    }

    /** Adds a record, which is durable after the next {@link #flush}. */
    void add(byte[] record) {
        synchronized (edits) {
            pending.bytes(record);
            if (pending.size() >= CHUNK_BYTES) {
                flush();
            }
        }
    }

    /** Stores the added records in one transaction. It drops them if the source has taken the directory's name, or if a quota has no room. */
    void flush() {
        synchronized (edits) {
            if (pending.size() == 0) {
                return;
            }
            Entry directory = edits.find(List.of(PATH)).get(PATH);
            try {
                if (directory == null || isDirectory(PATH, directory)) {
                    write(directory);
                }
            } catch (NamespaceException e) {
                // A replacement needs no room in a quota, and may be the change that makes some.
                if (e.reason() != Reason.QUOTA_EXCEEDED) {
                    throw e;
                }
            }
            pending = new ByteWriter();
        }
    }

    private void write(@Nullable Entry directory) {
        List<Mutation> steps = new ArrayList<>();
        if (directory == null) {
            steps.add(new Mutation.Create(edits.mount(), top(), FileName.of(PATH), NewInode.directory(0700)));
            steps.add(timesOfTop());
        }
        long parent = directory == null ? Mutation.resultOf(0) : directory.inode();
        List<String> created = new ArrayList<>();
        for (int from = 0; from < pending.size(); from += CHUNK_BYTES) {
            int to = Math.min(pending.size(), from + CHUNK_BYTES);
            ByteWriter value = new ByteWriter().u8(to == pending.size() ? COMPLETE : CONTINUED)
                    .raw(Arrays.copyOfRange(pending.array(), from, to));
            created.add(nameOf(id, chunks + created.size()));
            steps.add(new Mutation.Create(edits.mount(), parent, FileName.of(created.getLast()),
                    NewInode.directory(0700)));
            steps.add(new Mutation.SetXattr(edits.mount(), Mutation.resultOf(steps.size() - 1), CHUNK,
                    Arrays.copyOf(value.array(), value.size()), Mutation.XattrMode.ANY));
        }
        try {
            edits.commit(steps);
        } catch (NamespaceException e) {
            // After a lost response the chunks exist, but may lack the records that were added since.
            if (e.reason() != Reason.ALREADY_EXISTS || directory == null) {
                throw e;
            }
            names.add(nameOf(id, chunks++));
            write(directory);
            return;
        }
        usesDirectory = true;
        chunks += created.size();
        names.addAll(created);
    }

    private long top() {
        return edits.directory(Map.of(), "");
    }

    /** Returns the step that keeps the times of the top directory, which are those of the source. */
    private Mutation timesOfTop() {
        Attributes old = edits.attributes(List.of(top())).getFirst();
        return new Mutation.SetAttr(edits.mount(), top(), null, null, null, null, null,
                old == null ? null : old.mtimeNs(), old == null ? null : old.ctimeNs());
    }

    /** Deletes the log and those that it has taken over, and then the directory unless another log is in it. */
    void remove() {
        synchronized (edits) {
            Entry directory = usesDirectory ? findDirectory() : null;
            if (directory == null) {
                return;
            }
            names.stream()
                    .<Mutation>map(name -> new Mutation.RemoveDir(edits.mount(), directory.inode(), FileName.of(name)))
                    .gather(Gatherers.windowFixed(REMOVALS_PER_TRANSACTION)).forEach(edits::commitWhatExists);
            names.clear();
            if (edits.isEmpty(directory.inode())) {
                edits.commit(List.of(new Mutation.RemoveDir(edits.mount(), top(), directory.name()), timesOfTop()));
            }
        }
    }
}
