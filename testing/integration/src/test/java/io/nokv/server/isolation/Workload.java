package io.nokv.server.isolation;

import java.util.List;
import java.util.Random;

/** The table that a {@link Schedule} works on, and the statements that it runs there. */
interface Workload {
    /** The built-in table {@code files}. */
    Workload FILES = new Workload() {
        @Override
        public List<String> reset(Random random) {
            return List.of("DELETE FROM files");
        }

        @Override
        public String query() {
            return Tree.QUERY;
        }

        @Override
        public Statement insert(Random random, Tree tree, int tag) {
            return Statement.insert(Statement.newPath(random, tree), tag <= 3, tag, "ready");
        }

        @Override
        public Statement statement(Random random, Tree tree, int tag) {
            return Statement.random(random, tree, tag);
        }
    };

    /** Returns the statements that leave an empty table for a new schedule. */
    List<String> reset(Random random);

    /** Returns the query whose rows {@link Tree#rows} predicts. */
    String query();

    /** Returns the INSERT of one of the first rows, which gets {@code tag}. */
    Statement insert(Random random, Tree tree, int tag);

    /** Returns a statement that is likely to find rows in {@code tree}. An inserted row gets {@code tag}. */
    Statement statement(Random random, Tree tree, int tag);

    /** Returns the unique keys that a statement locks, because it adds or removes them. */
    default List<Object> lockedKeys(Statement statement, List<Node> rows) {
        return List.of();
    }
}
