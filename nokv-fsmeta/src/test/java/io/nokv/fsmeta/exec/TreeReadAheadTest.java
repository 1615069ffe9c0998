package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.MemoryPool;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.TreeReadAhead;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.RunSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.Test;

/** Random walks over a cache whose prefetches end early and whose rows are evicted. Reading ahead must never change a listing. */
class TreeReadAheadTest {
    /** A local view that claims to cache random parts of what is prefetched. */
    private static final class UnreliableCache extends ForwardingView implements RemoteReads {
        private final View view;
        private final Random random;
        private final List<Span> cached = new ArrayList<>();

        UnreliableCache(View view, Random random) {
            this.view = view;
            this.random = random;
        }

        @Override
        protected View delegate() {
            return view;
        }

        @Override
        public RemoteReads remote() {
            return this;
        }

        @Override
        public boolean isRemote(List<Span> spans) {
            return true;
        }

        @Override
        public void prefetch(List<byte[]> keys) {
            cached.removeIf(_ -> random.nextInt(8) == 0);
        }

        @Override
        public void prefetch(List<Span> spans, int maxBytes) {
            for (Span span : spans) {
                List<byte[]> ends = new ArrayList<>(List.of(span.from(), span.to()));
                try (View.Rows rows = view.scan(span.from(), span.to(), false)) {
                    while (rows.next()) {
                        ends.add(Bytes.successor(rows.key()));
                    }
                }
                cached.add(new Span(span.from(), ends.get(random.nextInt(ends.size()))));
            }
        }

        @Override
        public byte[] cachedUpTo(byte[] from) {
            return cached.stream().filter(span -> Bytes.ORDER.compare(span.from(), from) <= 0).map(Span::to)
                    .reduce(from, BinaryOperator.maxBy(Bytes.ORDER));
        }

        @Override
        public void assumeEmpty(Span span) {}

        @Override
        public Runnable chargeCacheTo(MemoryPool pool) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Fragments regions() {
            return null;
        }
    }

    @Test
    void everyListingIsComplete() {
        long first = RunSeed.get();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        for (long seed = first; seed < first + Tier.size(20, 500) || System.nanoTime() < end; seed++) {
            try {
                run(new Random(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay: ./nokv test TreeReadAheadTest --seed " + seed, e);
            }
        }
    }

    private static void run(Random random) {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open()) {
            List<Long> directories = new ArrayList<>(List.of(ROOT));
            Map<Long, List<Long>> children = new HashMap<>();
            for (int i = 10; i < 50; i++) {
                long parent = directories.get(random.nextInt(directories.size()));
                directories.add(fs.mkdir(parent, "d" + i));
                children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(directories.getLast());
            }
            for (int walk = 0; walk < 10; walk++) {
                NamespaceReads reads = TreeReadAhead.of(
                        new NamespaceReads(new UnreliableCache(fs.runner.latest(), random),
                                fs.namespace().cachedMountNumber(MOUNT), MOUNT),
                        random.nextBoolean() ? 0 : random.nextInt(5));
                // The roots of one scan can overlap, and come in any order.
                for (int root = 0; root < 8; root++) {
                    walk(reads, directories.get(random.nextInt(1 + random.nextInt(directories.size()))), children,
                            random);
                }
            }
        }
    }

    /** Lists a directory in pages. It enters most subdirectories, either during the scan or after the page. */
    private static void walk(NamespaceReads reads, long directory, Map<Long, List<Long>> children, Random random) {
        List<Long> listed = new ArrayList<>();
        byte[] from = Keys.kindPrefix(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        for (int room = 0; room == 0;) {
            List<Long> postponed = new ArrayList<>();
            try (View.Rows rows = reads.view.scan(from,
                    Keys.kindEnd(reads.mount, Inodes.group(directory), RowKind.DENTRY), false)) {
                for (room = 1 + random.nextInt(4); room > 0 && rows.next(); room--) {
                    from = Bytes.successor(rows.key());
                    listed.add(DentryRecord.decode(rows.value(), directory).inode());
                    int choice = random.nextInt(8);
                    if (choice < 2) {
                        walk(reads, listed.getLast(), children, random);
                    } else if (choice < 7) {
                        postponed.add(listed.getLast());
                    }
                }
            }
            postponed.forEach(child -> walk(reads, child, children, random));
        }
        assertEquals(children.getOrDefault(directory, List.of()), listed);
    }
}
