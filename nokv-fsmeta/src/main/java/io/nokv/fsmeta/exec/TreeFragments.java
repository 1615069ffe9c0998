package io.nokv.fsmeta.exec;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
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
import java.util.List;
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
 * request = header groups program
 * result  = groups result-of-program
 * groups  = varint:count signed-varint:delta*
 * </pre>
 */
final class TreeFragments implements RegionScans {
    private final NamespaceReads reads;
    private final FragmentCalls calls;
    private final Collection<Long> roots;
    private final UnaryOperator<long[]> filter;

    private TreeFragments(NamespaceReads reads, FragmentCalls calls, Collection<Long> roots,
            UnaryOperator<long[]> filter) {
        this.reads = reads;
        this.calls = calls;
        this.roots = roots;
        this.filter = filter;
    }

    /** Implements {@link NamespaceView#treeInRegions}. */
    static @Nullable RegionScans of(NamespaceReads reads, Collection<Long> roots, UnaryOperator<long[]> filter) {
        FragmentCalls calls = FragmentCalls.of(reads, FragmentCalls.TREE,
                List.of(Span.ofPrefix(Keys.mountPrefix(reads.mount))));
        return calls == null ? null : new TreeFragments(reads, calls, roots, filter);
    }

    @Override
    public Rows<Part> run(Supplier<byte[]> request, boolean eager, Runnable tick) {
        return new LevelScan<>(reads.mountName, roots, filter,
                (directories, subdirectories) -> new Level(ColumnReader.groupsOf(directories), subdirectories, request,
                        tick));
    }

    /** The parts of one level. */
    private final class Level implements Rows<Part> {
        private final long[] groups;
        private final LongConsumer subdirectories;
        private final Rows<Part> parts;
        private @Nullable DirectorySlice declined;

        Level(long[] groups, LongConsumer subdirectories, Supplier<byte[]> request, Runnable tick) {
            this.groups = groups;
            this.subdirectories = subdirectories;
            this.parts = calls.run(spans(groups), (span, out) -> {
                writeGroups(out, overlapping(groups, span));
                out.raw(request.get());
            }, true, tick, this::computed, this::decline);
        }

        private byte[] computed(byte[] result) {
            ByteReader in = new ByteReader(result);
            for (long group : readGroups(in)) {
                subdirectories.accept(Inodes.directory(group));
            }
            return in.rest();
        }

        private NamespaceView decline(List<Span> spans) {
            Span span = hull(spans);
            declined = new DirectorySlice(reads, overlapping(groups, span), span, null, null, subdirectories);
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
        try (DirectorySlice slice = new DirectorySlice(reads, readGroups(in), span, region == null ? span : region,
                columns, directory -> {
                    found.add(Inodes.group(directory));
                    count[0]++;
                })) {
            byte[] result = program.run(slice, in.rest(),
                    isFull -> slice.stopWhen(() -> count[0] >= LevelScan.MAX_PENDING || isFull.getAsBoolean()));
            if (result == null || !slice.hasEnded()) {
                return null;
            }
            ByteWriter out = new ByteWriter();
            writeGroups(out, found.build().toArray());
            return new FragmentHandler.Output(out.raw(result).finish(), slice.resume());
        }
    }
}
