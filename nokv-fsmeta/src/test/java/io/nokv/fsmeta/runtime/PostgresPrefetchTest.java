package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.runtime.RelayedStore.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ranges that the PostgreSQL store has read together have the rows of separate scans, wherever a limit cuts them. */
@Tag(Tier.SYSTEM)
final class PostgresPrefetchTest {
    private static final int KEYS = 5_000;

    private static byte[] numbered(int number) {
        return key("%05d".formatted(number));
    }

    /** Writes a random half of the keys, and deletes some. A few values are large enough to fill a response with older versions. */
    private static long change(RelayedStore store, Random random) {
        try (Txn txn = store.runner.begin()) {
            for (int i = 0; i < KEYS; i++) {
                if (i < 6 || random.nextBoolean()) {
                    txn.put(numbered(i),
                            new byte[i < 6 && store.acknowledged.isEmpty() ? 900_000 : random.nextInt(40)]);
                } else if (random.nextInt(4) == 0) {
                    txn.delete(numbered(i));
                }
            }
            return assertInstanceOf(CommitOutcome.Committed.class, txn.commit()).version();
        }
    }

    private static List<String> scan(View view, Span span) {
        List<String> found = new ArrayList<>();
        try (View.Rows rows = view.scan(span.from(), span.to(), false)) {
            while (rows.next()) {
                found.add(Arrays.toString(rows.key()) + rows.value().length + "@" + rows.version());
            }
        }
        return found;
    }

    @Test
    void prefetchedRangesEqualScans() {
        TestSeed.check(PostgresPrefetchTest.class, PostgresPrefetchTest::compare);
    }

    private static void compare(Random random) {
        try (RelayedStore store = new RelayedStore(InstalledPostgres.shared(), true)) {
            List<Long> versions = new ArrayList<>(List.of(change(store, random)));
            store.insert("later");
            versions.addAll(List.of(change(store, random), change(store, random)));
            for (int round = 0; round < Tier.size(24, 500); round++) {
                long version = versions.get(round % versions.size());
                List<Span> spans = Stream.generate(() -> {
                    int from = random.nextInt(8) == 0 ? 0 : random.nextInt(KEYS);
                    return new Span(numbered(from), numbered(from + 1 + random.nextInt(1 << random.nextInt(14))));
                }).limit(1 + random.nextInt(1 << random.nextInt(11))).toList();
                View view = store.runner.viewAt(version);
                view.remote().prefetch(spans, 1 << random.nextInt(23));
                byte[] first = spans.getFirst().from();
                assertTrue(Bytes.ORDER.compare(view.remote().cachedUpTo(first), first) > 0, "the first range advances");
                for (int i = 0; i < spans.size(); i += 1 + i / 2) {
                    assertEquals(scan(store.runner.viewAt(version), spans.get(i)), scan(view, spans.get(i)));
                }
            }
        }
    }
}
