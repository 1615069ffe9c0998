package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.LevelScan;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The scans of column blocks for a user who sees a part of a mount. They decide the visibility once for each directory, and read only the visible
 * directories. No block has a hidden entry, so a caller cannot evaluate an expression on one. Safe for one thread at a time.
 *
 * @param all the view without checks
 * @param check runs before each block, and fails if the user has lost read access
 */
record VisibleBlocks(NamespaceView all, SubtreeView part, Runnable check) {
    /** Implements {@link NamespaceView#scanBelow}. */
    Rows<EntryBlock> below(Collection<Long> roots, Set<Field> fields) {
        return guarded(LevelScan.ofBlocks(all, part.mount(), roots.stream().filter(part::has).toList(), fields,
                part::retainListable), false);
    }

    /** Implements {@link NamespaceView#treeInRegions}. The regions receive only visible directories, and hide the bounds of their blocks. */
    @Nullable
    RegionScans belowInRegions(Collection<Long> roots, UnaryOperator<long[]> filter,
            RegionScans.@Nullable Paths paths) {
        RegionScans scans = all.treeInRegions(part.mount(), roots.stream().filter(part::has).toList(),
                level -> filter.apply(part.retainListable(level)), paths);
        return scans == null ? null : (request, suffix, eager, tick) -> new Rows<>() {
            private final Rows<RegionScans.Part> parts = scans.run(request, suffix, eager, tick);

            @Override
            public RegionScans.@Nullable Part next() {
                check.run();
                return parts.next();
            }

            @Override
            public void close() {
                parts.close();
            }
        };
    }

    /** Implements {@link NamespaceView#scanDirectories}. */
    Rows<EntryBlock> of(long[] directories, Set<Field> fields) {
        return ofListable(Arrays.stream(directories).filter(part::lists).toArray(), fields);
    }

    private Rows<EntryBlock> ofListable(long[] directories, Set<Field> fields) {
        return guarded(all.scanDirectories(part.mount(), directories, fields), false);
    }

    /** Implements {@link NamespaceView#scanBlocks}. Returns null if the range has several directories and starts or ends within one. */
    @Nullable
    Rows<EntryBlock> in(EntryRange range, Set<Field> fields) {
        if (SubtreeView.isOfOneDirectory(range)) {
            return part.lists(range.fromParent())
                    ? listing(all.scanBlocks(part.mount(), range, fields), fields)
                    : ofListable(new long[0], fields);
        }
        return range.fromName() != null || range.toName() != null
                ? null
                : ofListable(part.scans().directories(range.fromParent(),
                        range.toParent() == 0 ? Long.MAX_VALUE : range.toParent() - 1).toArray(), fields);
    }

    /** Guards the entries of one listable directory. A walk can then enter its subdirectories without reading their ancestors. */
    Rows<EntryBlock> listing(Rows<EntryBlock> entries, Set<Field> fields) {
        // A transaction can move a subdirectory while the scan is open.
        return guarded(entries,
                fields.contains(Field.INODE) && fields.contains(Field.TYPE) && !(all instanceof NamespaceTxn));
    }

    private Rows<EntryBlock> guarded(Rows<EntryBlock> blocks, boolean notesSubdirectories) {
        return new Rows<>() {
            @Override
            public @Nullable EntryBlock next() {
                check.run();
                EntryBlock block = blocks.next();
                if (block != null) {
                    // The bounds are those of a cached page, which can include hidden directories.
                    block.hideBounds();
                    if (notesSubdirectories) {
                        LevelScan.forEachSubdirectory(block, part::listed);
                    }
                }
                return block;
            }

            @Override
            public void close() {
                blocks.close();
            }
        };
    }
}
