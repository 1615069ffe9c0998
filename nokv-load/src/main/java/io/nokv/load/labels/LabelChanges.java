package io.nokv.load.labels;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of labels that moves require, in any number. They are sorted by inode, because in an exchange or a rotation one inode both loses and
 * receives labels, and must keep one that is in both sets. Not thread-safe.
 */
final class LabelChanges implements AutoCloseable {
    private static final int SORT_BYTES = 8 << 20;
    private static final int BATCH = 500;
    private static final int BATCH_BYTES = 1 << 20;
    private static final Kind[] KINDS = Kind.values();

    /** The relation between an inode and some labels. */
    enum Kind {
        /** The labelled file has moved here, so the labels are set. */
        RECEIVE,
        /** The labelled file has moved away, so the labels are removed, unless a user has changed them since. */
        RELEASE,
        /** The labelled file is gone. The labels stay with the path, unless it receives others. */
        YIELD,
        /** The inode has taken the path of a labelled file that is gone. It gets the labels if it has and receives none. */
        ADOPT,
        /** An earlier change has moved the labels here, so they are not removed. */
        PROTECT
    }

    /** The changes of one inode.  */
    private static final class OfInode {
        private final long inode;
        private final Map<Kind, Set<Xattr>> labels = new EnumMap<>(Kind.class);

        OfInode(long inode) {
            this.inode = inode;
        }

        Set<Xattr> of(Kind kind) {
            return labels.getOrDefault(kind, Set.of());
        }
    }

    private final TreeEdits edits;
    private final ExternalSorter sorted;

    LabelChanges(TreeEdits edits, TemporarySpace scratch) {
        this.edits = edits;
        this.sorted = new ExternalSorter(scratch, SORT_BYTES);
    }

    @SuppressWarnings("EnumOrdinal") // Only in a temporary file.
    void add(long inode, Kind kind, List<Xattr> labels) {
        ByteWriter out = new ByteWriter().u64(inode).u8(kind.ordinal());
        write(labels, out);
        sorted.add(out.array(), Long.BYTES, out.size());
    }

    static void write(List<Xattr> labels, ByteWriter out) {
        labels.forEach(label -> out.bytes(label.name().bytes()).bytes(label.value()));
    }

    /** Reads labels up to the end of the input. */
    static List<Xattr> read(ByteReader in) {
        List<Xattr> labels = new ArrayList<>();
        while (in.remaining() > 0) {
            labels.add(new Xattr(XattrName.of(in.bytes()), in.bytes()));
        }
        return labels;
    }

    /**
     * Commits the changes. After a failure it can be called again.
     *
     * @param received is called with each inode that has received labels
     */
    void commit(BiConsumer<Long, List<Xattr>> received) {
        List<OfInode> batch = new ArrayList<>();
        long bytes = 0;
        int labels = 0;
        for (ExternalSorter.Cursor cursor = sorted.cursor(); cursor.next();) {
            long inode = new ByteReader(cursor.key()).u64();
            if (batch.isEmpty() || batch.getLast().inode != inode) {
                if (labels >= BATCH || bytes >= BATCH_BYTES) {
                    commit(batch, received);
                    bytes = 0;
                    labels = 0;
                }
                batch.add(new OfInode(inode));
            }
            ByteReader in = new ByteReader(cursor.value());
            Kind kind = KINDS[in.u8()];

            List<Xattr> more = read(in);
            batch.getLast().labels.computeIfAbsent(kind, _ -> new LinkedHashSet<>()).addAll(more);
            bytes += cursor.value().length;
            labels += more.size();
        }
        commit(batch, received);
    }

    private void commit(List<OfInode> batch, BiConsumer<Long, List<Xattr>> received) {
        List<@Nullable Attributes> attributes = edits.attributes(batch.stream().map(change -> change.inode).toList());
        Map<Long, List<Xattr>> stored = edits
                .labelsOf(attributes.stream().filter(Objects::nonNull).map(Attributes::inode).toList());
        List<Mutation> steps = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Attributes inode = attributes.get(i);
            if (inode != null) {
                plan(batch.get(i), stored.getOrDefault(inode.inode(), List.of()), inode.ctimeNs(), steps);
            }
        }
        // Another client may have deleted an entry, which must not cost the others their labels.
        edits.commitWhatExists(steps);
        batch.stream().filter(change -> !change.of(Kind.RECEIVE).isEmpty())
                .forEach(change -> received.accept(change.inode, List.copyOf(change.of(Kind.RECEIVE))));
        batch.clear();
    }

    /** The inode keeps its ctime, which is that of its file. */
    private void plan(OfInode change, List<Xattr> current, long ctimeNs, List<Mutation> steps) {
        Set<Xattr> arriving = change.of(Kind.RECEIVE);
        Set<Xattr> added = arriving.isEmpty() && current.isEmpty() ? change.of(Kind.ADOPT) : arriving;
        int before = steps.size();
        Stream.concat(change.of(Kind.RELEASE).stream(),
                arriving.isEmpty() ? Stream.empty() : change.of(Kind.YIELD).stream())
                .distinct()
                .filter(label -> current.contains(label) && !added.contains(label)
                        && !change.of(Kind.PROTECT).contains(label))
                .forEach(label -> steps.add(new Mutation.RemoveXattr(edits.mount(), change.inode, label.name())));
        added.stream().filter(label -> !current.contains(label)).forEach(label -> steps.add(
                new Mutation.SetXattr(edits.mount(), change.inode, label.name(), label.value(),
                        Mutation.XattrMode.ANY)));
        // A label that yields or is overwritten has no other place, unless it has moved on with its own file.
        Stream<Xattr> lost = current.stream()
                .filter(label -> !added.contains(label) && !change.of(Kind.RELEASE).contains(label)
                        && ((!arriving.isEmpty() && change.of(Kind.YIELD).contains(label)
                                && !change.of(Kind.PROTECT).contains(label))
                                || added.stream().anyMatch(other -> other.name().equals(label.name()))));
        edits.scan().kept().discard(change.inode, lost.toList());
        if (steps.size() > before) {
            steps.add(new Mutation.SetAttr(edits.mount(), change.inode, null, null, null, null, null, null,
                    ctimeNs));
        }
    }

    @Override
    public void close() {
        sorted.close();
    }
}
