package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.exec.RowOrder;
import io.nokv.testing.TestSeed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A sort of many rows, which first compares prefixes of their keys, has the order of plain comparisons. */
final class LargeSortTest {
    private static final int ROWS = 2_000;
    private static final List<String> PARTS = List.of("a", "b", "/data/", "~", "\u007f", "é", "\ue000", "😀", "😁",
            "0");

    private static String text(Random random, String prefix, List<String> parts) {
        return prefix + IntStream.range(0, random.nextInt(8)).mapToObj(_ -> parts.get(random.nextInt(parts.size())))
                .collect(Collectors.joining());
    }

    @Test
    void randomKeysHaveTheOrderOfComparisons() {
        List<Function<Random, Object>> keys = List.of(random -> text(random, "", PARTS),
                random -> text(random, random.nextBoolean() ? "/shared/first/" : "/shared/second/", PARTS),
                random -> text(random, "", List.of("\\x41", "\\xff", "B", "é")), Random::nextLong,
                random -> (long) random.nextInt(5),
                random -> random.nextInt(50) == 0 ? Long.MIN_VALUE : random.nextLong(9));
        TestSeed.check(getClass(), random -> {
            try (SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE)) {
                for (Function<Random, Object> key : keys) {
                    String type = key.apply(random) instanceof String ? "text" : "bigint";
                    List<Object[]> rows = IntStream.range(0, ROWS)
                            .mapToObj(i -> new Object[]{random.nextInt(20) == 0 ? null : key.apply(random), (long) i})
                            .toList();
                    sql.update("CREATE TEMP TABLE t (k " + type + ", n bigint)");
                    sql.session.executeBatch(sql.session.prepare("INSERT INTO t VALUES (?, ?)"),
                            rows.stream().map(Arrays::asList).toList(), 1, 0);
                    for (int form = 0; form < 4; form++) {
                        RowOrder.Key first = new RowOrder.Key(0, form < 2, form % 2 == 0);
                        List<Object[]> expected = new ArrayList<>(rows);
                        expected.sort(new RowOrder(List.of(first)));
                        assertEquals(expected.stream().map(Arrays::asList).toList(),
                                sql.rows("SELECT k, n FROM t ORDER BY k " + (first.descending() ? "DESC" : "ASC")
                                        + " NULLS " + (first.nullsFirst() ? "FIRST" : "LAST")));
                    }
                    sql.update("DROP TABLE t");
                }
            }
        });
    }
}
