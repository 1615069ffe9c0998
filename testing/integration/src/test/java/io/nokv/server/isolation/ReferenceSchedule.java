package io.nokv.server.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * One random interleaving of sessions that change parents, children and grandchildren at all isolation levels. No committed row may lack its parent.
 * Some schedules never remove a parent, and then no statement may wait or fail.
 */
final class ReferenceSchedule implements Schedules.Interleaving {
    private static final int STEPS = 40;
    private static final int KEYS = 3;
    /** A statement that removes this many keys does not lock them, as if its locks were lost. */
    private static final String FILL = "INSERT INTO parents SELECT g, 0 FROM generate_series(0, 79) g ON CONFLICT DO NOTHING";
    private static final String ORPHANS = "SELECT id FROM children WHERE parent IS NOT NULL AND parent NOT IN (SELECT id FROM parents)"
            + " UNION ALL SELECT child FROM grandchildren WHERE child IS NOT NULL AND child NOT IN (SELECT id FROM children)";
    private static final List<String> LEVELS = List.of("", " ISOLATION LEVEL READ COMMITTED",
            " ISOLATION LEVEL REPEATABLE READ");
    private static final List<String> ACTIONS = List.of("NO ACTION", "RESTRICT", "CASCADE", "CASCADE", "SET NULL");
    private static final Map<String, String> FAILURES = Map.of("40001", "conflicts", "55P03", "waits", "23503",
            "violations", "23505", "duplicates");

    private final Random random;
    private final Map<String, Integer> counts;
    private final Client observer;
    private final List<Client> sessions;
    private final Set<Client> inBlock = new HashSet<>();
    private final List<String> log = new ArrayList<>();
    private final boolean keepsParents;
    private int lastChild;

    /** @param clients an observer and three sessions, all outside a transaction */
    ReferenceSchedule(long seed, List<Client> clients, Map<String, Integer> counts) {
        this.random = new Random(seed);
        this.counts = counts;
        this.observer = clients.getFirst();
        this.sessions = clients.subList(1, clients.size());
        this.keepsParents = random.nextInt(4) == 0;
    }

    @Override
    public String log() {
        return String.join("\n", log);
    }

    @Override
    public void run() {
        succeed(observer, "DROP TABLE IF EXISTS parents, children, grandchildren",
                "CREATE TABLE parents (id int PRIMARY KEY, n int)", FILL,
                "CREATE TABLE children (id int PRIMARY KEY, parent int REFERENCES parents" + rules() + ")",
                "CREATE TABLE grandchildren (child int REFERENCES children" + rules() + ")");
        if (random.nextBoolean()) {
            succeed(observer, "CREATE INDEX ON children (parent)");
        }
        sessions.forEach(session -> succeed(session, "SET lock_timeout = 5"));
        raceWithoutLocks();
        for (int i = 0; i < STEPS; i++) {
            step(pick(sessions));
        }
        sessions.stream().filter(inBlock::contains).forEach(this::commit);
    }

    private String rules() {
        return " ON DELETE " + pick(ACTIONS) + " ON UPDATE " + pick(ACTIONS)
                + pick(List.of(" DEFERRABLE", " INITIALLY DEFERRED"));
    }

    private void raceWithoutLocks() {
        succeed(sessions.get(0), "BEGIN" + pick(LEVELS), "SET CONSTRAINTS ALL IMMEDIATE",
                "INSERT INTO children VALUES (0, 0)");
        succeed(sessions.get(1), "BEGIN" + LEVELS.getLast(), "DELETE FROM parents");
        int first = random.nextInt(2);
        succeed(sessions.get(first), "COMMIT");
        assertEquals("40001", execute(sessions.get(1 - first), "COMMIT"));
        counts.merge("required conflicts", 1, Integer::sum);
        succeed(observer, FILL);
    }

    private void step(Client session) {
        int choice = random.nextInt(10);
        if (choice < 6 && inBlock.add(session)) {
            succeed(session, "BEGIN" + pick(LEVELS));
        } else if (choice < 3) {
            commit(session);
        } else {
            attempt(session, change(session));
        }
    }

    private String change(Client session) {
        int key = random.nextInt(KEYS);
        int child = random.nextInt(lastChild + 1);
        return switch (random.nextInt(keepsParents ? 4 : 14)) {
            case 0, 1, 2 -> "INSERT INTO children VALUES (" + ++lastChild + ", " + key + ")";
            case 3 -> "UPDATE parents SET n = n + 1 WHERE id = " + sessions.indexOf(session);
            case 4, 5 -> "INSERT INTO grandchildren VALUES (" + child + ")";
            case 6 -> "UPDATE children SET parent = " + key + " WHERE id = " + child;
            case 7 -> "DELETE FROM children WHERE parent = " + key;
            case 8 -> "DELETE FROM parents WHERE id = " + key;
            case 9 -> "DELETE FROM parents WHERE id >= " + key;
            case 10 -> "UPDATE parents SET id = " + (random.nextInt(KEYS + 1) - 1) + " WHERE id = " + key;
            case 11 -> pick(List.of("TRUNCATE children CASCADE", "ALTER TABLE parents ALTER id TYPE int USING id",
                    "DELETE FROM grandchildren"));
            default -> FILL;
        };
    }

    private void commit(Client session) {
        inBlock.remove(session);
        if (attempt(session, "COMMIT")) {
            counts.merge("commits", 1, Integer::sum);
        }
    }

    /** Returns whether the statement has succeeded. After a failure its transaction continues, and must still leave no orphan. */
    private boolean attempt(Client session, String sql) {
        String result = execute(session, sql);
        boolean succeeded = result.startsWith("changed");
        if (!succeeded) {
            assertTrue(!keepsParents && FAILURES.containsKey(result), session::lastFailure);
            counts.merge(FAILURES.get(result), 1, Integer::sum);
        }
        if (!inBlock.contains(session)) {
            assertEquals("[]", execute(observer, ORPHANS), "rows without a parent");
        }
        return succeeded;
    }

    private void succeed(Client session, String... statements) {
        for (String sql : statements) {
            assertTrue(execute(session, sql).startsWith("changed"), session::lastFailure);
        }
    }

    private String execute(Client session, String sql) {
        session.start(sql, List.of());
        String result = session.result();
        log.add(sessions.indexOf(session) + ": " + sql + " -> " + result);
        return result;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
