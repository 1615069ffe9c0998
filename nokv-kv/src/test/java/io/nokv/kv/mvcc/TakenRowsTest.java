package io.nokv.kv.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.KeyValues;
import io.nokv.kv.World;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.percolator.Mutation;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rows of tables come side by side, and are those that come one by one. */
final class TakenRowsTest {
    private static final int ROWS = 1_000;

    /** How many rows did not come by a step of their own. */
    private static int taken(RowReader reader, String prefix) {
        List<String> rows = new ArrayList<>();
        KeyValues some = new KeyValues(200);
        int taken = 0;
        try (RowReader.Rows scan = reader.scan(World.key(""), null, false)) {
            while (scan.next()) {
                rows.add(World.text(scan.key()) + "=" + World.text(scan.value()));
                if (!World.text(scan.key()).startsWith(prefix)) {
                    continue;
                }
                some.clear(some.keyFrom().length);
                scan.take(World.key(prefix), some);
                for (int i = 0; i < some.count(); i++) {
                    rows.add(prefix + World.text(Arrays.copyOfRange(some.keys(), some.keyFrom()[i], some.keyTo()[i]))
                            + "="
                            + World.text(
                                    Arrays.copyOfRange(some.values(), some.valueFrom()[i], some.valueTo()[i])));
                }
                taken += some.count();
            }
        }
        assertEquals(World.rows(reader, false), rows);
        return taken;
    }

    private static void commit(World world, String value, int every) {
        List<Mutation> puts = new ArrayList<>();
        for (int i = 0; i < ROWS; i += every) {
            puts.add(World.put("d/%04d".formatted(i), value));
        }
        puts.add(World.put("e", value));
        world.commit(puts.toArray(Mutation[]::new));
    }

    @Test
    void mostRowsOfTablesComeSideBySide() {
        try (World world = new World()) {
            commit(world, "first", 1);
            world.kv.engine().flush();
            RowReader before = world.latest();
            assertTrue(taken(before, "d/") > ROWS * 9 / 10);
            commit(world, "second", 7);
            assertTrue(taken(before, "d/") > ROWS / 2);
            assertTrue(taken(world.latest(), "d/") > ROWS / 2);
            world.kv.engine().compact(Family.WRITE, Range.ALL);
            assertTrue(taken(before, "d/") > ROWS / 2);
            assertTrue(taken(world.latest(), "d/") > ROWS * 9 / 10);
        }
    }
}
