package io.nokv.sql.exec.sort;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sql.exec.RowOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The budget of full comparisons. A plain sort of these rows needs about 13 for each row. */
final class PrefixSortTest {
    private static final int ROWS = 20_000;
    private static final int MAX_COMPARISONS = ROWS / 4;

    @Test
    void mostRowsAreNeverCompared() {
        Map<String, Function<Random, Object>> keys = Map.of("numbers", Random::nextLong,
                "hashes", random -> HexFormat.of().toHexDigits(random.nextLong()),
                "paths", random -> "/data/" + (random.nextBoolean() ? "train" : "test") + "/images/"
                        + HexFormat.of().toHexDigits(random.nextLong()));
        keys.forEach((kind, value) -> {
            Random random = new Random(1);
            List<Object[]> rows = Stream.generate(() -> new Object[]{value.apply(random)}).limit(ROWS).toList();
            for (boolean descending : new boolean[]{false, true}) {
                RowOrder.Key key = new RowOrder.Key(0, descending, false);
                RowOrder order = new RowOrder(List.of(key));
                AtomicInteger comparisons = new AtomicInteger();
                assertEquals(rows.stream().sorted(order).toList(), PrefixSort.sorted(rows, key, (a, b) -> {
                    comparisons.incrementAndGet();
                    return order.compare(a, b);
                }, () -> {}));
                assertTrue(comparisons.get() < MAX_COMPARISONS, comparisons + " comparisons of " + kind);
            }
        });
    }
}
