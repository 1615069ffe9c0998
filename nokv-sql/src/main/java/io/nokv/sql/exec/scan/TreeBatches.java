package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.EntryRows;
import io.nokv.sql.exec.region.FragmentResults;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The one source of column batches below directories, in place of a walk. It takes roots, conditions and columns, applies the user's rights through the
 * view, and chooses where the entries are read. A row is built only when it is requested.
 */
public final class TreeBatches implements BatchCursor {
    private static final int MAX_WANTED_INODES = 8_192;

    /** A function that builds the row of an entry. */
    public interface RowBuilder {
        Object[] row(Execution x, ScannedTree tree, EntryBlock block, int i);
    }

    /** A function that reads the paths and the further rows of several entries together, before a {@link RowBuilder} needs them. */
    public interface Loader {
        void load(Execution x, ScannedTree tree, Collection<Long> directories, Collection<Long> inodes);
    }

    /**
     * The planned part of a scan. Its blocks have the fields that {@code reader} needs.
     *
     * @param onPaths replaces {@code conditions} in the executions that need it; null if none does
     * @param loader null if the rows need only their entries
     */
    public record Plan(BlockReader reader, List<Condition> conditions, @Nullable PathConditions onPaths,
            RowBuilder rows, @Nullable Loader loader) {
        /** Returns a plan whose rows need only their entries. */
        public static Plan ofEntries(BlockReader reader, List<Condition> conditions,
                @Nullable PathConditions onPaths) {
            return new Plan(reader, conditions, onPaths, (_, tree, block, i) -> reader.read(tree.mount(), block, i),
                    null);
        }

        public Plan with(@Nullable Loader other) {
            return new Plan(reader, conditions, onPaths, rows, other);
        }

        /** Returns the conditions of an execution that needs paths to evaluate them, or null for any other. */
        public @Nullable PathConditions pathConditions(Execution x) {
            return onPaths != null && onPaths.areNeeded(x) ? onPaths : null;
        }
    }

    /** A way to read the entries that meet the conditions. */
    interface Reader {
        /** Works like {@link BatchCursor#nextBatch}. */
        @Nullable
        EntryRows next(@Nullable Predicate<EntryBlock> unwanted);

        void close();
    }

    private final Execution x;
    private final ScannedTree tree;
    private final Plan plan;
    private final Reader reader;
    /** The directories of the rows that may still be built; null if single paths cost no round trips. */
    private @Nullable Set<Long> wantedPaths;
    private final List<Long> wantedInodes = new ArrayList<>();
    private @Nullable EntryRows current;
    private int at;
    private boolean ended;

    TreeBatches(Execution x, ScannedTree tree, Plan plan, Reader reader) {
        this.x = x;
        this.tree = tree;
        this.plan = plan;
        this.reader = reader;
    }

    /**
     * Opens the entries below some directories. If this node lacks regions of the mount, the regions filter the entries, or run the offered fragment.
     *
     * @param selection the fragment that selects the entries which meet the conditions; null if the regions cannot evaluate them
     * @param offer null if the consumer offers no larger fragment that the regions can run
     */
    public static Cursor open(Execution x, ScannedTree tree, Plan plan, List<Long> roots, @Nullable Fragment selection,
            @Nullable Pushdown offer, ReadRequest request) {
        if (!tree.hasRemoteRegions()) {
            return new TreeBatches(x, tree, plan, localReader(x, tree, plan, roots, request));
        }
        Fragment fragment = offer == null ? selection : offer.fragment();
        Cursor results = fragment == null ? null : inRegions(x, tree, plan, roots, fragment);
        if (results != null && offer != null && !offer.fragment().selectsEntries()) {
            offer.handOver(results);
            return Cursor.empty();
        }
        TreeBatches batches = new TreeBatches(x, tree, plan,
                results == null ? byLevel(x, tree, plan, roots) : new SelectedEntries(results, plan.reader));
        batches.wantedPaths = plan.loader == null ? null : new HashSet<>();
        return batches;
    }

    /** Returns whether {@link #open} would run a fragment in the regions. */
    public static boolean runsInRegions(Execution x, ScannedTree tree, Plan plan, Fragment fragment) {
        return tree.hasRemoteRegions() && inRegions(x, tree, plan, List.of(), fragment) != null;
    }

    private static @Nullable Cursor inRegions(Execution x, ScannedTree tree, Plan plan, List<Long> roots,
            Fragment fragment) {
        PathConditions onPaths = plan.pathConditions(x);
        return FragmentResults.of(fragment, x, tree.view(), tree.mount(),
                tree.view().treeInRegions(tree.mount(), roots, UnaryOperator.identity(),
                        onPaths == null ? null : new RegionScans.Paths(onPaths.bounds().maxDepth(x))));
    }

    private static Reader localReader(Execution x, ScannedTree tree, Plan plan, List<Long> roots, ReadRequest request) {
        // Only the reader of levels can evaluate conditions on paths. It gets them if the last remote region has just moved to this node.
        if (tree.isRestricted() || plan.pathConditions(x) != null) {
            return byLevel(x, tree, plan, roots);
        }
        if (roots.contains(Namespace.ROOT_INODE)) {
            return new MountEntries(x, tree, plan, request.parts());
        }
        // One pass over ranges needs all rights, and directories that are numbered after their parents. A cluster spreads the numbers.
        // With an external store, each gap between the numbers would cost a round trip.
        return tree.view().hasRegions() || tree.view().hasExternalStore()
                ? byLevel(x, tree, plan, roots)
                : new SubtreeEntries(x, tree, plan, roots.getFirst());
    }

    private static Reader byLevel(Execution x, ScannedTree tree, Plan plan, List<Long> roots) {
        return new FilteredBlocks(x, tree, plan, fields -> tree.view().scanBelow(tree.mount(), roots, fields));
    }

    /**
     * Opens the part of a level that a fragment's slice shows.
     *
     * @param selectsEntries whether the rows are those of {@link SelectedEntries} instead of the plan's
     */
    public static BatchCursor ofSlice(Execution x, ScanExtent.Slice slice, Plan plan, boolean selectsEntries) {
        ScannedTree tree = ScannedTree.of(slice.view(), slice.extents().getFirst().mount());
        return new TreeBatches(x, tree,
                selectsEntries
                        ? new Plan(plan.reader, plan.conditions, plan.onPaths, SelectedEntries.encoder(plan.reader),
                                null)
                        : plan,
                new FilteredBlocks(x, tree, plan,
                        fields -> tree.view().scanBlocks(tree.mount(), EntryRange.ALL, fields)));
    }

    @Override
    public Object @Nullable [] next() {
        if (current == null || at == current.count()) {
            EntryRows batch = nextBatch(null);
            for (int i = 0; batch != null && wantedPaths != null && i < batch.count(); i++) {
                want(batch.block(), batch.places()[i]);
            }
        }
        x.tick();
        return current == null ? null : row(current.block(), current.places()[at++]);
    }

    @Override
    public @Nullable EntryRows nextBatch(@Nullable Predicate<EntryBlock> unwanted) {
        try {
            current = ended ? null : reader.next(unwanted);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            current = null;
        }
        at = 0;
        if (current == null) {
            close();
        }
        return current;
    }

    @Override
    public Supplier<Object[]> rowAt(int place) {
        EntryBlock entry = Objects.requireNonNull(current).block().copyOf(place);
        want(entry, 0);
        return () -> row(entry, 0);
    }

    private void want(EntryBlock block, int i) {
        if (wantedPaths != null) {
            wantedPaths.add(block.number(Field.PARENT, i));
        }
        if (wantedPaths != null && block.has(Field.INODE)) {
            // A sort may hold many candidates, and builds the rows of few.
            if (wantedInodes.size() == MAX_WANTED_INODES) {
                wantedInodes.subList(0, MAX_WANTED_INODES / 2).clear();
            }
            wantedInodes.add(block.number(Field.INODE, i));
        }
    }

    private Object[] row(EntryBlock block, int i) {
        if (wantedPaths != null && !wantedPaths.isEmpty()) {
            Objects.requireNonNull(plan.loader).load(x, tree, wantedPaths, wantedInodes);
            wantedPaths.clear();
            wantedInodes.clear();
        }
        return plan.rows.row(x, tree, block, i);
    }

    @Override
    public void close() {
        current = null;
        if (!ended) {
            ended = true;
            reader.close();
        }
    }
}
