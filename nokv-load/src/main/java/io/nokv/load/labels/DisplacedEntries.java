package io.nokv.load.labels;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.ImportedXattrs;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log of the labelled entries whose paths other files take, for a database before format 8. It is stored in the namespace until their
 * labels have moved, so an interruption loses none. Each chunk of a log is an extended attribute of an empty directory
 * {@code .nokv-displaced/LOG.NUMBER}. The logs of release 0.7.0 can also have chunks in attributes of the top directory. A log without its first chunk is
 * obsolete. Thread-safe: the logs of a tree share their directory, so they all lock the tree's {@link TreeEdits}.
 */
public final class DisplacedEntries {
    static final String PATH = ".nokv-displaced";

    private static final XattrName CHUNK = XattrName.of("nokv.displaced");
    private static final Pattern CHUNK_NAME = Pattern.compile("[-0-9a-f]{36}\\.\\d{10}");
    private static final int CHUNK_BYTES = 60_000;
    private static final int REMOVALS_PER_TRANSACTION = 500;
    /** The first byte of a chunk says whether it ends with a whole record. */
    private static final int CONTINUED = 0;
    private static final int COMPLETE = 1;

    private final TreeEdits edits;
    private final String id = UUID.randomUUID().toString();
    /** The names of this log's chunks, and of those that it has taken over, in their order. */
    private final List<String> names = new ArrayList<>();
    /** Those of the names whose chunks are attributes of the top directory. */
    private final Set<String> onTop = new HashSet<>();
    private ByteWriter optional = new ByteWriter();
    private ByteWriter required = new ByteWriter();
    private int chunks;
    private boolean usesDirectory;

    DisplacedEntries(TreeEdits edits) {
        this.edits = edits;
    }

    /** Returns whether a stored entry is the directory of the logs, and not an entry of that name that came from the source. */
    public static boolean isDirectory(String path, Entry stored) {
        return path.equals(PATH) && stored.attributes().isDirectory() && stored.attributes().facts().inode() == 0;
    }

    /** Returns the names of this log and of those that it has taken over. */
    List<String> ids() {
        synchronized (edits) {
            return Stream.concat(Stream.of(id), names.stream().map(DisplacedEntries::logOf)).toList();
        }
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
            // An interrupted comparison may have taken the directory over for the source's entry of that name.
            edits.list(List.of(PATH), (_, chunk) -> {
                if (chunk.attributes().facts().inode() == 0) {
                    left.put(BytePaths.of(chunk.name().bytes()), chunk.inode());
                }
            });
            for (Xattr xattr : edits.xattrsOf(top())) {
                if (xattr.name().escaped().startsWith(ImportedXattrs.LOG_PREFIX)) {
                    String name = xattr.name().escaped().substring(ImportedXattrs.LOG_PREFIX.length());
                    left.put(name, top());
                    onTop.add(name);
                }
            }
            left.keySet().removeIf(name -> !CHUNK_NAME.matcher(name).matches() || open.contains(logOf(name)));
            names.addAll(left.keySet());
        }
        ByteWriter records = new ByteWriter();
        for (Map.Entry<String, Long> chunk : left.entrySet()) {
            if (!left.containsKey(nameOf(logOf(chunk.getKey()), 0))) {
                continue;
            }
            XattrName attribute = onTop.contains(chunk.getKey()) ? attributeOfTop(chunk.getKey()) : CHUNK;
            for (Xattr xattr : edits.xattrsOf(chunk.getValue())) {
                if (xattr.name().equals(attribute)) {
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

    private static XattrName attributeOfTop(String name) {
        return XattrName.of(ImportedXattrs.LOG_PREFIX + name);
    }

    private static String nameOf(String log, int number) {
        return String.format(Locale.ROOT, "%s.%010d", log, number);
    }

    private static String logOf(String name) {
        return name.substring(0, name.indexOf('.'));
    }

    /** Adds the record of an entry whose labels stay at its path. It is stored by the next {@link #flush}. */
    void add(byte[] record) {
        synchronized (edits) {
            optional.bytes(record);
            if (optional.size() >= CHUNK_BYTES) {
                flush();
            }
        }
    }

    /** Stores the records of {@link #add}, or drops them if the directory has no room. An interruption then leaves their labels at their paths. */
    void flush() {
        synchronized (edits) {
            if (optional.size() > 0) {
                tryWriteToDirectory(optional);
                optional = new ByteWriter();
            }
        }
    }

    /** Adds the record of an entry that is about to be deleted. It fails as {@link #flushRequired}, which must follow. */
    void addRequired(byte[] record) {
        synchronized (edits) {
            required.bytes(record);
            if (required.size() >= CHUNK_BYTES) {
                flushRequired();
            }
        }
    }

    /**
     * Stores all added records. After a failure, the caller must keep the entries of the required ones.
     *
     * @throws NamespaceException TOO_LARGE if they have no room
     */
    void flushRequired() {
        synchronized (edits) {
            ByteWriter records = required;
            required = new ByteWriter();
            flush();
            if (records.size() > 0 && !tryWriteToDirectory(records)) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "cannot replace an entry, because the recovery log has no room for its custom attributes;"
                                + " finalize the upgrade of the database, raise the full quota, or remove the source's own "
                                + PATH + " from the source and from the mount");
            }
        }
    }

    private boolean tryWriteToDirectory(ByteWriter records) {
        Entry directory = edits.find(List.of(PATH)).get(PATH);
        if (directory != null && !isDirectory(PATH, directory)) {
            return false;
        }
        try {
            write(records, directory);
            return true;
        } catch (NamespaceException e) {
            // A replacement needs no room in a quota, and may be the change that makes some.
            if (e.reason() != Reason.QUOTA_EXCEEDED) {
                throw e;
            }
            return false;
        }
    }

    /** Returns records as the next chunks, by name. */
    private Map<String, byte[]> chunksOf(ByteWriter records) {
        Map<String, byte[]> values = new TreeMap<>();
        for (int from = 0; from < records.size(); from += CHUNK_BYTES) {
            int to = Math.min(records.size(), from + CHUNK_BYTES);
            values.put(nameOf(id, chunks + values.size()), new ByteWriter()
                    .u8(to == records.size() ? COMPLETE : CONTINUED).raw(Arrays.copyOfRange(records.array(), from, to))
                    .toBytes());
        }
        return values;
    }

    private void write(ByteWriter records, @Nullable Entry directory) {
        List<Mutation> steps = new ArrayList<>();
        if (directory == null) {
            steps.add(new Mutation.Create(edits.mount(), top(), FileName.of(PATH), NewInode.directory(0700)));
            steps.add(edits.timesOfTop());
        }
        long parent = directory == null ? Mutation.resultOf(0) : directory.inode();
        Map<String, byte[]> created = chunksOf(records);
        created.forEach((name, value) -> {
            steps.add(new Mutation.Create(edits.mount(), parent, FileName.of(name), NewInode.directory(0700)));
            steps.add(new Mutation.SetXattr(edits.mount(), Mutation.resultOf(steps.size() - 1), CHUNK, value,
                    Mutation.XattrMode.ANY));
        });
        try {
            edits.commit(steps);
        } catch (NamespaceException e) {
            // After a lost response the chunks exist, but may lack the records that were added since.
            if (e.reason() != Reason.ALREADY_EXISTS || directory == null) {
                throw e;
            }
            names.add(nameOf(id, chunks++));
            write(records, directory);
            return;
        }
        usesDirectory = true;
        chunks += created.size();
        names.addAll(created.keySet());
    }

    private long top() {
        return edits.directory(Map.of(), "");
    }

    /** Deletes the log and those that it has taken over, and then the directory unless another log is in it. */
    void remove() {
        synchronized (edits) {
            Entry directory = usesDirectory ? findDirectory() : null;
            for (List<String> some : names.stream().gather(Gatherers.windowFixed(REMOVALS_PER_TRANSACTION)).toList()) {
                List<Mutation> steps = new ArrayList<>();
                for (String name : some) {
                    if (onTop.contains(name)) {
                        steps.add(new Mutation.RemoveXattr(edits.mount(), top(), attributeOfTop(name)));
                    } else if (directory != null) {
                        steps.add(new Mutation.RemoveDir(edits.mount(), directory.inode(), FileName.of(name)));
                    }
                }
                if (!onTop.isEmpty()) {
                    steps.add(edits.timesOfTop());
                }
                edits.commitWhatExists(steps);
            }
            names.clear();
            if (directory != null && edits.isEmpty(directory.inode())) {
                edits.commit(
                        List.of(new Mutation.RemoveDir(edits.mount(), top(), directory.name()), edits.timesOfTop()));
            }
        }
    }
}
