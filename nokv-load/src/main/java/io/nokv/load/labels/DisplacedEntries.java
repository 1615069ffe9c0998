package io.nokv.load.labels;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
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
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The recovery of the write-ahead logs in which an import before format 8 recorded the labelled entries whose paths
 * other files took. After an interruption, such a log is the only copy of those labels. Each chunk of a log is an
 * extended attribute of an empty directory {@code .nokv-displaced/LOG.NUMBER}, or of the top directory. A log without
 * its first chunk is obsolete. Thread-safe: the instances of a tree all lock its {@link TreeEdits}.
 */
public final class DisplacedEntries {
    static final String PATH = ".nokv-displaced";

    private static final XattrName CHUNK = XattrName.of("nokv.displaced");
    private static final Pattern CHUNK_NAME = Pattern.compile("[-0-9a-f]{36}\\.\\d{10}");
    private static final int REMOVALS_PER_TRANSACTION = 500;
    /** The first byte of a chunk that ends with a whole record. */
    private static final int COMPLETE = 1;

    private final TreeEdits edits;
    /** The names of the chunks that this instance has taken over, in their order. */
    private final List<String> names = new ArrayList<>();
    /** Those of the names whose chunks are attributes of the top directory. */
    private final Set<String> onTop = new HashSet<>();
    private boolean usesDirectory;

    DisplacedEntries(TreeEdits edits) {
        this.edits = edits;
    }

    /** Returns whether a stored entry is the directory of the logs, and not an entry of that name that came from the source. */
    public static boolean isDirectory(String path, Entry stored) {
        return path.equals(PATH) && stored.attributes().isDirectory() && stored.attributes().facts().inode() == 0;
    }

    /** Returns the names of the logs that this instance has taken over. */
    List<String> ids() {
        synchronized (edits) {
            return names.stream().map(DisplacedEntries::logOf).toList();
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

    private long top() {
        return edits.directory(Map.of(), "");
    }

    /** Deletes the logs that this instance has taken over, and then the directory unless another log is in it. */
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
