package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.EntryRows;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A scan of all entries of a mount in key order, in place of a walk from its root. A row is built only when it is requested. */
public final class MountEntries implements BatchCursor {
    private static final int PARTS = 16;

    /**
     * The tree that a walk would read.
     *
     * @param base the text with which its paths start
     * @param root the directory that has this path
     * @param isTable whether it stands for the table {@code files}, whose walk also starts at each directory that is granted to the user
     */
    public record Tree(NamespaceView view, String mount, String base, long root, boolean isTable) {
        /** Returns the tree of a whole mount. */
        public static Tree of(NamespaceView view, String mount) {
            return new Tree(view, mount, "", Namespace.ROOT_INODE, true);
        }

        /** Returns whether the paths with a prefix are all entries below one directory of this tree, and the user has a privilege in the mount. */
        public boolean coversDirectory(String prefix) {
            return prefix.endsWith("/") && prefix.startsWith(base + "/") && hasPrivilege();
        }

        private boolean hasPrivilege() {
            try {
                view.grantedDirectories(mount);
                return true;
            } catch (NamespaceException e) {
                if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                    throw e;
                }
                return false;
            }
        }

        /** Returns whether grants or file modes can hide entries from the user. */
        public boolean isRestricted() {
            return view.grantedDirectories(mount) != null;
        }

        /** Returns the directory of a prefix that {@link #coversDirectory}, or 0 if there is none. Like a walk, it follows no symlinks. */
        public long directoryOf(String prefix, Execution x) {
            long directory = root;
            for (int start = base.length() + 1; start < prefix.length();) {
                int slash = prefix.indexOf('/', start);
                FileName name = KeyRanges.nameShownAs(prefix.substring(start, slash));
                Entry found = name == null
                        ? null
                        : view.batchLookup(mount, List.of(new EntryKey(directory, name)),
                                EnumSet.of(Field.INODE, Field.TYPE)).getFirst();
                if (found == null || !found.attributes().isDirectory()) {
                    return 0;
                }
                x.tick();
                directory = found.inode();
                start = slash + 1;
            }
            return directory;
        }
    }

    /** A function that builds the row of an entry. */
    public interface RowBuilder {
        Object[] row(Execution x, Tree tree, EntryBlock block, int i);
    }

    /** Creates a scan whose blocks have the fields that {@code reader} needs. */
    public record Plan(BlockReader reader, List<Condition> conditions, RowBuilder rows) {}

    private final Execution x;
    private final Tree tree;
    private final Plan plan;
    private final EntrySource source;
    private @Nullable Consumer<List<Operator>> whenLong;
    private @Nullable EntryRows current;
    private int at;
    private boolean ended;

    public MountEntries(Execution x, Tree tree, Plan plan, ReadRequest request) {
        this(x, tree, plan, new KeyRanges.Longs(1, Long.MAX_VALUE));
        this.whenLong = request.parts();
    }

    private MountEntries(Execution x, Tree tree, Plan plan, KeyRanges.Longs parents) {
        this.x = x;
        this.tree = tree;
        this.plan = plan;
        this.source = new EntrySource(tree.view, tree.mount, List.of(parents), List.of(KeyRanges.Names.ALL),
                EntryEdge.Window.ALL, KeyRanges.Names.ALL, plan.reader,
                BlockConditions.bind(plan.conditions, x, tree.mount));
    }

    @Override
    public Object @Nullable [] next() {
        if (current == null || at == current.count()) {
            nextBatch(null);
            at = 0;
        }
        x.tick();
        return current == null ? null : plan.rows.row(x, tree, current.block(), current.places()[at++]);
    }

    @Override
    public @Nullable EntryRows nextBatch(@Nullable Predicate<EntryBlock> unwanted) {
        source.skipBlocks(unwanted);
        do {
            x.cancellation().tickOfBlock();
            current = ended ? null : read();
            ended = current == null;
            x.examine(source.takeRejected() + (current == null ? 0 : current.count()));
            if (!ended && whenLong != null && source.seen() >= x.longScan()) {
                divide(whenLong);
            }
        } while (current != null && current.count() == 0);
        return current;
    }

    private @Nullable EntryRows read() {
        try {
            return source.nextRows();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private void divide(Consumer<List<Operator>> rest) {
        whenLong = null;
        long version = tree.view.version();
        List<Operator> parts = source.handOver(PARTS).stream().<Operator>map(range -> part -> new MountEntries(part,
                new Tree(part.views().tablesAt(version), tree.mount, tree.base, tree.root, tree.isTable), plan, range))
                .toList();
        if (!parts.isEmpty()) {
            rest.accept(parts);
        }
    }

    @Override
    public Supplier<Object[]> rowAt(int place) {
        EntryBlock entry = Objects.requireNonNull(current).block().copyOf(place);
        return () -> plan.rows.row(x, tree, entry, 0);
    }

    @Override
    public void close() {
        ended = true;
        current = null;
        source.close();
    }
}
