package io.nokv.server.isolation;

import io.nokv.server.isolation.Transaction.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A statement that changes or locks rows, and its effect in the model.
 *
 * @param selector null for an INSERT
 * @param mode the lock on the selected rows
 * @param change applies the statement to the selected rows; null for a query, which returns their sizes
 */
record Statement(String sql, List<Object> parameters, Selector selector, boolean usesPath, Mode mode, Policy policy,
        BiConsumer<Transaction, List<Node>> change) {
    private static final int FILE_MODE = 420;
    private static final int DIRECTORY_MODE = 493;

    /** The action at a locked row. SKIP takes only the first free row. */
    enum Policy {
        WAIT, NOWAIT, SKIP
    }

    /** A violation of a file system rule or of a constraint. Its message is the SQLSTATE. */
    static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1;

        Rejected(String sqlState) {
            super(sqlState, null, false, false);
        }
    }

    static String state(Random random) {
        return random.nextBoolean() ? "ready" : "running";
    }

    /** Returns a statement that is likely to find rows in {@code tree}. An inserted row gets {@code tag}. */
    static Statement random(Random random, Tree tree, int tag) {
        Selector where = Selector.random(random, tree);
        String state = state(random);
        int mode = random.nextBoolean() ? DIRECTORY_MODE : 488;
        return switch (random.nextInt(24)) {
            case 0, 1, 2 -> insert(newPath(random, tree), random.nextInt(3) == 0, tag, state);
            case 3, 4 -> update(where, "size = size + 1", List.of(), Statement::grown);
            case 5, 6 -> update(where, "xattrs = CAST(? AS jsonb)", List.of(xattrs(state)),
                    node -> node.with(node.size(), node.mode(), state));
            case 7 -> update(where, List.of("name = name", "size = size", "mtime_ns = 7").get(random.nextInt(3)),
                    List.of(), node -> node);
            case 8 -> write("UPDATE files SET mode = ?", List.of(mode), where, where.usesPath(),
                    (txn, rows) -> rows.forEach(node -> {
                        txn.write(node.with(node.size(), mode, node.state()));
                        txn.changePath(node);
                    }));
            case 9, 10 -> write("DELETE FROM files", List.of(), where, where.usesPath(), Statement::delete);
            case 11, 12, 13, 14, 15 -> move(random, tree, where);
            case 16, 17 -> new Statement(
                    "UPDATE files SET size = size + 1 WHERE inode IN (SELECT inode FROM files WHERE "
                            + where.sql() + where.order() + " LIMIT 1 FOR UPDATE SKIP LOCKED)",
                    List.of(where.parameter()),
                    where, where.usesPath(), Mode.EXCLUSIVE, Policy.SKIP,
                    (txn, rows) -> rows.forEach(node -> txn.write(grown(node))));
            case 18 -> lock(where, Mode.SHARE, Policy.WAIT);
            case 19 -> lock(where, Mode.EXCLUSIVE, Policy.NOWAIT);
            default -> lock(where, Mode.EXCLUSIVE, Policy.WAIT);
        };
    }

    static Node grown(Node node) {
        return node.with(node.size() + 1, node.mode(), node.state());
    }

    private static String xattrs(String state) {
        return "{\"user.state\": \"" + state + "\"}";
    }

    /** Returns a path in a directory of the tree. It may exist, or lack its parent. */
    static String newPath(Random random, Tree tree) {
        List<String> directories = Stream.concat(Stream.of(""),
                tree.sorted().stream().filter(Node::isDirectory).map(tree::path)).toList();
        // Concurrent transactions often pick the same missing parent at the root.
        return (random.nextInt(6) == 0 ? "/new" : directories.get(random.nextInt(directories.size())))
                + (random.nextInt(8) == 0 ? "/a/" : "/")
                + (char) ('a' + random.nextInt(5));
    }

    static Statement insert(String path, boolean isDirectory, int tag, String state) {
        return new Statement("INSERT INTO files (path, type, atime_ns, xattrs) VALUES (?, ?, ?, CAST(? AS jsonb))",
                List.of(path, isDirectory ? "DIRECTORY" : "FILE", (long) tag, xattrs(state)), null, true, Mode.WRITE,
                Policy.WAIT, (txn, _) -> {
                    Node.Place place = createParents(txn, path);
                    requireFree(txn, place);
                    txn.place(new Node(txn.newId(), place.parent(), place.name(), isDirectory, tag, 0,
                            isDirectory ? DIRECTORY_MODE : FILE_MODE, state));
                });
    }

    private static Node.Place createParents(Transaction txn, String path) {
        String[] names = path.substring(1).split("/", -1);
        int parent = Node.ROOT;
        for (int i = 0; i < names.length - 1; i++) {
            Node directory = txn.view().find(new Node.Place(parent, names[i])).orElse(null);
            if (directory == null) {
                directory = new Node(txn.newId(), parent, names[i], true, 0, 0, DIRECTORY_MODE, "");
                txn.placeParent(directory);
            } else if (!directory.isDirectory()) {
                throw new Rejected("NSNDR");
            }
            parent = directory.id();
        }
        txn.usePath(parent);
        return new Node.Place(parent, names[names.length - 1]);
    }

    static void requireFree(Transaction txn, Node.Place place) {
        if (txn.view().find(place).isPresent()) {
            throw new Rejected("23505");
        }
    }

    private static Statement write(String sql, List<Object> values, Selector where, boolean usesPath,
            BiConsumer<Transaction, List<Node>> change) {
        List<Object> parameters = new ArrayList<>(values);
        parameters.add(where.parameter());
        return new Statement(sql + " WHERE " + where.sql(), parameters, where, usesPath, Mode.WRITE, Policy.WAIT,
                change);
    }

    private static Statement update(Selector where, String set, List<Object> values, UnaryOperator<Node> change) {
        return write("UPDATE files SET " + set, values, where, where.usesPath(),
                (txn, rows) -> rows.forEach(node -> txn.write(change.apply(node))));
    }

    private static void delete(Transaction txn, List<Node> rows) {
        rows.forEach(txn::delete);
        if (rows.stream().anyMatch(node -> txn.view().hasEntries(node.id()))) {
            throw new Rejected("NSNEM");
        }
    }

    /** Returns a move of one row. It prefers directories. */
    private static Statement move(Random random, Tree tree, Selector first) {
        Selector where = first;
        for (int tries = 0; !where.isSingle()
                || (tries < 3 && where.rows(tree).stream().noneMatch(Node::isDirectory)); tries++) {
            where = Selector.random(random, tree);
        }
        String path = newPath(random, tree);
        return write("UPDATE files SET path = ?", List.of(path), where, true, (txn, rows) -> rows.forEach(node -> {
            Node.Place place = createParents(txn, path);
            if (place.equals(node.place())) {
                txn.write(node);
                return;
            }
            requireFree(txn, place);
            if (txn.view().ancestry(place.parent()).contains(node.id())) {
                throw new Rejected("NSLOP");
            }
            txn.place(node.at(place));
            txn.changePath(node);
        }));
    }

    private static Statement lock(Selector where, Mode mode, Policy policy) {
        return new Statement("SELECT size FROM files WHERE " + where.sql() + where.order()
                + (mode == Mode.SHARE ? " FOR SHARE" : " FOR UPDATE") + (policy == Policy.NOWAIT ? " NOWAIT" : ""),
                List.of(where.parameter()), where, where.usesPath(), mode, policy, null);
    }

    /** Returns the statement as a READ COMMITTED transaction runs it: a plain change behaves as if it had FOR UPDATE. */
    Statement atReadCommitted() {
        return mode == Mode.WRITE
                ? new Statement(sql, parameters, selector, usesPath, Mode.EXCLUSIVE, policy, change)
                : this;
    }

    boolean hasLockingClause() {
        return mode != Mode.WRITE;
    }

    List<Node> rows(Transaction txn) {
        return selector == null ? List.of() : selector.rows(txn.view());
    }

    /** Applies the statement to its rows, and returns the result in the form of {@link Client}. */
    String apply(Transaction txn, List<Node> rows) {
        for (Node row : rows) {
            txn.locks.add(new Transaction.Lock(row.id(), mode, true));
            if (usesPath) {
                txn.usePath(row.parent());
            }
        }
        if (change == null) {
            return rows.stream().map(row -> "" + row.size()).toList().toString();
        }
        change.accept(txn, rows);
        return "changed " + (selector == null ? 1 : rows.size());
    }
}
