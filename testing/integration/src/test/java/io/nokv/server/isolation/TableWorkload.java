package io.nokv.server.isolation;

import io.nokv.server.isolation.Statement.Policy;
import io.nokv.server.isolation.Transaction.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * A permanent table with a unique name and two further indexes. The model treats its rows as files of the root directory, because a unique key
 * conflicts as a name in a directory does.
 */
final class TableWorkload implements Workload {
    private static final String ORDER = " ORDER BY tag";
    private static final String RENAME = "UPDATE items SET name = ?";
    private static final String DELETE = "DELETE FROM items";
    private static final int MODE = 420;
    private static final int NAMES = 12;

    /** The condition of {@link #query}. It is true for every row, and lets the query use an index. */
    private String condition = "true";

    @Override
    public List<String> reset(Random random) {
        condition = List.of("true", "name >= ''", "size >= 0", "state IN ('ready', 'running')").get(random.nextInt(4));
        return List.of("DROP TABLE IF EXISTS items",
                "CREATE TABLE items (tag bigint " + (random.nextInt(3) == 0 ? "NOT NULL" : "PRIMARY KEY")
                        + ", name text UNIQUE, size bigint DEFAULT 0 CHECK (size >= 0), state text)",
                "CREATE INDEX ON items (size)", "CREATE INDEX ON items (state, name)");
    }

    @Override
    public String query() {
        return "SELECT '/' || name, 'FILE', tag, size, " + MODE + ", state FROM items WHERE " + condition
                + " ORDER BY name";
    }

    @Override
    public Statement insert(Random random, Tree tree, int tag) {
        String name = name(random);
        String state = Statement.state(random);
        return new Statement("INSERT INTO items (tag, name, state) VALUES (?, ?, ?)", List.of((long) tag, name, state),
                null, false, Mode.WRITE, Policy.WAIT, (txn, _) -> {
                    Statement.requireFree(txn, new Node.Place(Node.ROOT, name));
                    txn.place(new Node(txn.newId(), Node.ROOT, name, false, tag, 0, MODE, state));
                });
    }

    @Override
    public Statement statement(Random random, Tree tree, int tag) {
        Selector where = selector(random, tree, random.nextInt(6));
        String state = Statement.state(random);
        return switch (random.nextInt(22)) {
            case 0, 1, 2 -> insert(random, tree, tag);
            case 3, 4 -> update(where, "size = size + 1", List.of(), Statement::grown);
            case 5, 6 -> update(where, "state = ?", List.of(state), node -> node.with(node.size(), MODE, state));
            case 7 -> update(where, List.of("name = name", "size = size", "tag = tag").get(random.nextInt(3)),
                    List.of(), node -> node);
            case 8, 9 -> write(DELETE, List.of(), where, (txn, rows) -> rows.forEach(txn::delete));
            case 10, 11, 12 -> rename(selector(random, tree, random.nextInt(4)), name(random));
            case 13, 14 -> new Statement(
                    "UPDATE items SET size = size + 1 WHERE tag IN (SELECT tag FROM items WHERE " + where.sql() + ORDER
                            + " LIMIT 1 FOR UPDATE SKIP LOCKED)",
                    List.of(where.parameter()), where, false, Mode.EXCLUSIVE, Policy.SKIP,
                    (txn, rows) -> rows.forEach(node -> txn.write(Statement.grown(node))));
            case 15 -> new Statement("MERGE INTO items USING (VALUES (1)) AS one (step) ON " + where.sql()
                    + " WHEN MATCHED THEN UPDATE SET size = size + step", List.of(where.parameter()), where, false,
                    Mode.WRITE, Policy.WAIT, (txn, rows) -> rows.forEach(node -> txn.write(Statement.grown(node))));
            case 16 -> lock(where, Mode.SHARE, Policy.WAIT);
            case 17 -> lock(where, Mode.EXCLUSIVE, Policy.NOWAIT);
            default -> lock(where, Mode.EXCLUSIVE, Policy.WAIT);
        };
    }

    @Override
    public List<Object> lockedKeys(Statement statement, List<Node> rows) {
        List<Object> keys = new ArrayList<>();
        boolean renames = statement.sql().startsWith(RENAME);
        if (renames || statement.sql().startsWith(DELETE)) {
            rows.forEach(row -> keys.add(row.name()));
        }
        if (renames || statement.selector() == null) {
            keys.add(statement.parameters().get(renames ? 0 : 1));
        }
        return keys;
    }

    private static String name(Random random) {
        return String.valueOf((char) ('a' + random.nextInt(NAMES)));
    }

    /** Returns a condition of one of six kinds. The first four match at most one row. */
    private static Selector selector(Random random, Tree tree, int kind) {
        List<Node> nodes = tree.sorted();
        Node some = nodes.isEmpty() ? null : nodes.get(random.nextInt(nodes.size()));
        long tag = some == null ? 1 : some.tag();
        String name = some == null ? "a" : some.name();
        long size = random.nextInt(3);
        String state = Statement.state(random);
        return switch (kind) {
            case 0, 1 -> new Selector("tag = ?", tag, false, true, (_, node) -> node.tag() == tag);
            case 2, 3 -> new Selector("name = ?", name, false, true, (_, node) -> node.name().equals(name));
            case 4 -> new Selector("size = ?", size, false, false, (_, node) -> node.size() == size);
            default -> new Selector("state = ?", state, false, false, (_, node) -> node.state().equals(state));
        };
    }

    private static Statement write(String sql, List<Object> values, Selector where,
            BiConsumer<Transaction, List<Node>> change) {
        List<Object> parameters = new ArrayList<>(values);
        parameters.add(where.parameter());
        return new Statement(sql + " WHERE " + where.sql(), parameters, where, false, Mode.WRITE, Policy.WAIT, change);
    }

    private static Statement update(Selector where, String set, List<Object> values, UnaryOperator<Node> change) {
        return write("UPDATE items SET " + set, values, where,
                (txn, rows) -> rows.forEach(node -> txn.write(change.apply(node))));
    }

    private static Statement rename(Selector where, String name) {
        Node.Place place = new Node.Place(Node.ROOT, name);
        return write(RENAME, List.of(name), where, (txn, rows) -> rows.forEach(node -> {
            if (place.equals(node.place())) {
                txn.write(node);
            } else {
                Statement.requireFree(txn, place);
                txn.place(node.at(place));
            }
        }));
    }

    private static Statement lock(Selector where, Mode mode, Policy policy) {
        return new Statement("SELECT size FROM items WHERE " + where.sql() + ORDER
                + (mode == Mode.SHARE ? " FOR SHARE" : " FOR UPDATE") + (policy == Policy.NOWAIT ? " NOWAIT" : ""),
                List.of(where.parameter()), where, false, mode, policy, null);
    }
}
