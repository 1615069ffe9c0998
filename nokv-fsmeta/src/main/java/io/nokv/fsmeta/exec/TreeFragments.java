package io.nokv.fsmeta.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.column.ColumnReader;
import io.nokv.fsmeta.exec.read.LevelScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.FragmentHandler;
import io.nokv.fsmeta.txn.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of a {@link LevelScan} that runs in the regions. The caller decides which directories of a level are read, so a region checks no rights.
 * Each region returns the result of the program and the subdirectories, which form the next level.
 *
 * <pre>
 * request = header groups u8:hasPaths [paths] program
 * result  = groups [place*] result-of-program
 * groups  = varint:count signed-varint:delta*
 * place   = varint:group-of-parent bytes:name
 * </pre>
 *
 * If the program needs {@linkplain LevelPaths paths}, the result has the place of each subdirectory, from which the caller builds the next paths.
 */
final class TreeFragments implements RegionScans {
    private final NamespaceReads reads;
    private final FragmentCalls calls;
    private final Collection<Long> roots;
    private final UnaryOperator<long[]> filter;
    private final @Nullable Paths wantedPaths;
    /** By group, the paths of the directories that have been found and not yet listed. Only the reading thread uses it. */
    private final Map<Long, LevelPaths.Node> pendingPaths = new HashMap<>();

    private TreeFragments(NamespaceReads reads, FragmentCalls calls, Collection<Long> roots,
            UnaryOperator<long[]> filter, @Nullable Paths wantedPaths) {
        this.reads = reads;
        this.calls = calls;
        this.roots = roots;
        this.filter = filter;
        this.wantedPaths = wantedPaths;
    }

    /** Implements {@link NamespaceView#treeInRegions}. The result can run once. */
    static @Nullable RegionScans of(NamespaceView view, NamespaceReads reads, Collection<Long> roots,
            UnaryOperator<long[]> filter, @Nullable Paths paths) {
        FragmentCalls calls = FragmentCalls.of(reads, FragmentCalls.TREE,
                List.of(Span.ofPrefix(Keys.mountPrefix(reads.mount))));
        if (calls == null) {
            return null;
        }
        TreeFragments scan = new TreeFragments(reads, calls, roots, filter, paths);
        if (paths != null) {
            view.pathsOfExisting(reads.mountName, roots.stream().filter(root -> root != Namespace.ROOT_INODE).toList())
                    .forEach((root, path) -> scan.pendingPaths.put(Inodes.group(root), LevelPaths.Node.root(path)));
            scan.pendingPaths.put(Inodes.ROOT_GROUP, LevelPaths.Node.root(Bytes.EMPTY));
        }
        return scan;
    }

    @Override
    public Rows<Part> run(Supplier<byte[]> request, byte[] suffix, boolean eager, Runnable tick) {
        List<Long> listed = roots.stream()
                .filter(root -> wantedPaths == null || pendingPath(Inodes.group(root)).depth() < wantedPaths.maxDepth())
                .toList();
        return new LevelScan<>(reads.mountName, listed, this::retainWanted,
                (directories, subdirectories) -> new Level(ColumnReader.groupsOf(directories), subdirectories, request,
                        suffix, tick));
    }

    /** Applies the filter to a level, and discards the paths of the rejected directories. */
    private long[] retainWanted(long[] level) {
        long[] wanted = filter.apply(level);
        if (wantedPaths != null && wanted.length < level.length) {
            Arrays.stream(level).filter(directory -> Arrays.binarySearch(wanted, directory) < 0)
                    .forEach(directory -> pendingPaths.remove(Inodes.group(directory)));
        }
        return wanted;
    }

    private LevelPaths.Node pendingPath(long group) {
        return Objects.requireNonNull(pendingPaths.get(group), "a directory of a scan has no path");
    }

    private LevelPaths takePaths(long[] groups, long maxDepth) {
        LevelPaths.Node[] nodes = Arrays.stream(groups).mapToObj(this::pendingPath).toArray(LevelPaths.Node[]::new);
        Arrays.stream(groups).forEach(pendingPaths::remove);
        return new LevelPaths(groups, nodes, maxDepth);
    }

    /** The parts of one level. */
    private final class Level implements Rows<Part> {
        private final long[] groups;
        private final @Nullable LevelPaths paths;
        private final LongConsumer subdirectories;
        private final Rows<Part> parts;
        private @Nullable DirectorySlice declined;

        Level(long[] groups, LongConsumer subdirectories, Supplier<byte[]> request, byte[] suffix, Runnable tick) {
            LevelPaths taken = wantedPaths == null ? null : takePaths(groups, wantedPaths.maxDepth());
            this.groups = groups;
            this.paths = taken;
            this.subdirectories = subdirectories;
            this.parts = calls.run(spans(groups), (span, out) -> {
                long[] share = overlapping(groups, span);
                writeGroups(out, share);
                out.u8(taken == null ? 0 : 1);
                if (taken != null) {
                    taken.write(out, share);
                }
                out.raw(request.get());
            }, suffix, true, tick, this::computed, this::decline);
        }

        private byte[] computed(byte[] result) {
            ByteReader in = new ByteReader(result);
            for (long group : readGroups(in)) {
                if (paths != null) {
                    pendingPaths.put(group, paths.nodeOf(in.varint()).child(in.bytes()));
                }
                subdirectories.accept(Inodes.directory(group));
            }
            return in.rest();
        }

        private NamespaceView decline(List<Span> spans) {
            Span span = hull(spans);
            declined = new DirectorySlice(reads, overlapping(groups, span), span, null, null, paths, (block, i) -> {
                long directory = block.number(Field.INODE, i);
                if (paths != null) {
                    pendingPaths.put(Inodes.group(directory),
                            paths.nodeOf(parentGroup(block, i)).child(block.name(i).bytes()));
                }
                subdirectories.accept(directory);
            });
            return declined;
        }

        @Override
        public @Nullable Part next() {
            Invariant.check(declined == null || declined.hasEnded(), "a declined part of a tree is read to its end");
            return parts.next();
        }

        @Override
        public void close() {
            parts.close();
        }
    }

    private static long parentGroup(EntryBlock block, int i) {
        return Inodes.group(block.number(Field.PARENT, i));
    }

    /** Returns one span for the directories that start in each region, so that a region without any receives no call. */
    private List<Span> spans(long[] groups) {
        List<Span> spans = new ArrayList<>();
        for (int first = 0; first < groups.length;) {
            byte[] from = start(groups[first]);
            Span region = calls.regionAround(from);
            int end = region == null
                    ? groups.length
                    : firstIndex(groups, group -> Bytes.ORDER.compare(start(group), region.to()) >= 0);
            spans.add(new Span(from, end(groups[end - 1])));
            first = end;
        }
        return spans;
    }

    private long[] overlapping(long[] groups, Span span) {
        int from = firstIndex(groups, group -> Bytes.ORDER.compare(end(group), span.from()) > 0);
        return Arrays.copyOfRange(groups, from,
                Math.max(from, firstIndex(groups, group -> Bytes.ORDER.compare(start(group), span.to()) >= 0)));
    }

    private byte[] start(long group) {
        return Keys.kindPrefix(reads.mount, group, RowKind.DENTRY);
    }

    private byte[] end(long group) {
        return Keys.kindEnd(reads.mount, group, RowKind.DENTRY);
    }

    /** Returns the index of the first group for which a monotonic condition holds. */
    private static int firstIndex(long[] groups, LongPredicate holds) {
        int low = 0;
        for (int high = groups.length; low < high;) {
            int middle = (low + high) >>> 1;
            if (holds.test(groups[middle])) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private static Span hull(List<Span> spans) {
        return new Span(spans.getFirst().from(), spans.getLast().to());
    }

    private static void writeGroups(ByteWriter out, long[] groups) {
        out.varint(groups.length);
        long previous = 0;
        for (long group : groups) {
            out.signedVarint(group - previous);
            previous = group;
        }
    }

    private static long[] readGroups(ByteReader in) {
        long[] groups = new long[in.varint(in.remaining())];
        long previous = 0;
        for (int i = 0; i < groups.length; i++) {
            previous += in.signedVarint();
            groups[i] = previous;
        }
        return groups;
    }

    /** Runs a program on a region's share of a level. Returns null to decline. */
    static FragmentHandler.@Nullable Output serve(NamespaceReads reads, List<Span> spans, ByteReader in,
            Program program, @Nullable ColumnCache columns) {
        Span span = hull(spans);
        Span region = Objects.requireNonNull(reads.view.regions()).regionAround(span.from());
        LongStream.Builder found = LongStream.builder();
        int[] count = {0};
        long[] groups = readGroups(in);
        LevelPaths paths = in.u8() == 0 ? null : LevelPaths.read(in, groups);
        ByteWriter places = new ByteWriter();
        try (DirectorySlice slice = new DirectorySlice(reads, groups, span, region == null ? span : region, columns,
                paths, (block, i) -> {
                    found.add(Inodes.group(block.number(Field.INODE, i)));
                    if (paths != null) {
                        places.varint(parentGroup(block, i)).bytes(block.name(i).bytes());
                    }
                    count[0]++;
                })) {
            byte[] result = program.run(slice, in.rest(),
                    isFull -> slice.stopWhen(() -> count[0] >= LevelScan.MAX_PENDING || isFull.getAsBoolean()));
            if (result == null || !slice.hasEnded()) {
                return null;
            }
            ByteWriter out = new ByteWriter();
            writeGroups(out, found.build().toArray());
            return new FragmentHandler.Output(out.raw(places.finish()).raw(result).finish(), slice.resume());
        }
    }
}
