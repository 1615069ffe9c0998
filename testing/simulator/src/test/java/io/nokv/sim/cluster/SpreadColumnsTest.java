package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.SourceColumn;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The invariants that no column of {@code files} costs a call for each file, and that a statement's parameters travel to each node once. */
@Tag(Tier.INTEGRATION)
final class SpreadColumnsTest {
    private static final Set<NodeCall> READS = EnumSet.of(NodeCall.GET, NodeCall.SCAN, NodeCall.READ_RANGES,
            NodeCall.FRAGMENT, NodeCall.FRAGMENTS, NodeCall.SHARING_FRAGMENTS);
    private static final String WANTED = "f.path LIKE '/data/%' AND f.size < 240";
    private static final int NAMES = 5_000;
    private static final int JOINED_ROWS = 500;

    private record Cost(long calls, long bytes, List<List<Object>> rows) {}

    private SpreadSqlCluster cluster;

    /** Returns statements that read every column of the table and every system column, so that a new column is covered too. */
    private static List<String> statements() {
        List<String> statements = new ArrayList<>();
        Stream.of(NamespaceTable.FILES.columns(), ContentColumn.TARGETS, SourceColumn.ALL).flatMap(List::stream)
                .map(column -> "f.\"" + column.name().replaceFirst("^\\W+", "") + "\"")
                .forEach(column -> statements
                        .add("SELECT count(DISTINCT " + column + "::text) FROM nokv.files f WHERE " + WANTED));
        for (String column : List.of("f.xattrs", "f.target", "f.checksum", "f.creator")) {
            statements.add("SELECT f.path, " + column + "::text FROM nokv.files f WHERE " + WANTED + " ORDER BY 1");
            statements.add("SELECT count(*) FROM nokv.files f WHERE " + WANTED + " AND " + column + "::text <> 'x'");

        }
        statements.add(
                "SELECT count(f.checksum) FROM nokv.files f WHERE f.path LIKE '/data/%' AND f.size BETWEEN 240 AND 480");
        statements.add("SELECT count(*) FROM nokv.files f WHERE " + WANTED + " AND f.xattrs ->> 'user.label' = 'l1'");
        statements
                .add("SELECT count(x.text) FROM nokv.files f JOIN nokv.xattrs x ON x.inode = f.inode WHERE " + WANTED);
        statements.add(
                "SELECT count(x.text) FROM nokv.files f LEFT JOIN nokv.xattrs x ON x.inode = f.inode AND x.name = 'user.label' WHERE "
                        + WANTED);
        return statements;
    }

    private static String join(String column) {
        return "SELECT count(" + column
                + "::text || l.class) FROM labels l JOIN nokv.files f ON f.path = l.path WHERE l.id < "
                + 2 * JOINED_ROWS;
    }

    @Test
    void noColumnCostsACallForEachFile() {
        run(() -> {
            SqlClient admin = cluster.connect(1, "admin");
            var _ = cluster.run(admin,
                    "UPDATE nokv.files f SET xattrs = jsonb_build_object('user.label', 'l' || size % 2),"
                            + " location = 's3://bucket/' || name, checksum = 'crc32c:0000000' || size % 8 WHERE type = 'FILE' AND "
                            + WANTED);
            List<String> failures = new ArrayList<>();
            for (String user : List.of("admin", "ada", "bea")) {
                SqlClient client = cluster.connect(cluster.gateway(), user);
                long files = (Long) cluster.run(client, "SELECT count(*) FROM nokv.files f WHERE " + WANTED).getFirst()
                        .getFirst();
                assertTrue(files > 400, () -> files + " files");
                for (String sql : statements()) {
                    Cost cost = measure(client, () -> client.runText(sql));
                    assertFalse(cost.rows.isEmpty(), sql);
                    if (cost.calls > files / 2) {
                        failures.add(user + " needs " + cost.calls + " calls for " + files + " files: " + sql);
                    }
                }
                // The join itself has rounds of calls to each region. A call for each file would add 500.
                long plain = measure(client, () -> client.runText(join("f.size"))).calls;
                for (String column : List.of("f.xattrs", "f.target", "f.checksum", "f.creator")) {
                    long added = measure(client, () -> client.runText(join(column))).calls - plain;
                    if (added > JOINED_ROWS / 3) {
                        failures.add(user + " needs " + added + " more calls: " + join(column));
                    }
                }
                assertEquals(
                        cluster.run(client,
                                "SELECT count(*), count(*) FROM nokv.files f WHERE type = 'FILE' AND " + WANTED),
                        cluster.run(client,
                                "SELECT count(checksum), count(xattrs ->> 'user.label') FROM nokv.files f WHERE "
                                        + WANTED));
            }
            assertEquals("", String.join("\n", failures));
        });
    }

    @Test
    void parametersTravelToEachNodeOnce() {
        run(() -> {
            String names = IntStream.range(0, NAMES).mapToObj(i -> i == 0 ? "needle" : "a-missing-name-" + i)
                    .collect(Collectors.joining(",", "{", "}"));
            SqlClient client = cluster.connect(cluster.gateway(), "ada");
            Cost cost = measure(client,
                    () -> client.run("SELECT count(*) FROM nokv.files WHERE name || '' = any(?::text[])", names));
            assertEquals(List.of(List.of(8L)), cost.rows);
            // The encoding of an element is a little longer than its text.
            assertTrue(cost.bytes < 1.5 * 5 * names.length(), () -> cost.bytes + " bytes for " + names.length());
        });
    }

    private void run(Runnable work) {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
        cluster = new SpreadSqlCluster(world, 5);
        world.run(() -> {
            cluster.start();
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            work.run();
        });
    }

    private Cost measure(SqlClient client, Supplier<List<List<Object>>> statement) {
        long[] calls = {0};
        long[] bytes = {0};
        Runnable stop = cluster.calls().observe(message -> {
            if (READS.contains(message.call())) {
                calls[0] += message.isRequest(message.call()) ? 1 : 0;
                bytes[0] += message.bytes().length;
            }
        });
        List<List<Object>> rows = cluster.on(client.node(), _ -> statement.get());
        stop.run();
        return new Cost(calls[0], bytes[0], rows);
    }
}
