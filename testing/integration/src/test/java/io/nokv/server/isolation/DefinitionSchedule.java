package io.nokv.server.isolation;

import io.nokv.server.isolation.TableState.Kind;
import io.nokv.server.isolation.TableState.Step;
import io.nokv.server.isolation.Transaction.Conflict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One random interleaving of sessions that change a table's rows and its definition. Each transaction must read the rows and the definition of its
 * own version. Two concurrent writers of the table cannot both commit if either has changed the definition.
 */
final class DefinitionSchedule implements Schedules.Interleaving {
    private static final int STEPS = 40;
    private static final String CONFLICT = "40001";
    private static final String LOCK_TIMEOUT = "55P03";
    private static final String DONE = "changed 0";

    /** The work of a transaction since its version. */
    private static final class Work {
        /** The number of commits that the transaction sees. */
        int version;
        TableState base;
        TableState view;
        boolean defines;
        /** Whether a statement has written rows, even if it has left them as they were. */
        boolean hasWritten;
        boolean hasAdvancedPastWrites;

        Work(int version, TableState latest) {
            this.version = version;
            this.base = latest;
            this.view = latest;
        }

        /** Returns whether the transaction leaves a changed definition. One that creates and drops the table does not. */
        boolean redefines() {
            return defines && (base.exists || view.exists);
        }

        Set<Long> changedKeys() {
            Set<Long> keys = new HashSet<>(base.rows.keySet());
            keys.addAll(view.rows.keySet());
            keys.removeIf(key -> Objects.equals(base.rows.get(key), view.rows.get(key)));
            return keys;
        }
    }

    private static final class Session {
        final String name;
        final Client client;
        /** Null outside a transaction block. */
        Work work;
        boolean readCommitted;
        /** The strongest kind of statement that the transaction has tried, whose locks it may hold. */
        Kind locks = Kind.QUERY;

        Session(String name, Client client) {
            this.name = name;
            this.client = client;
        }
    }

    private final Random random;
    private final Map<String, Integer> counts;
    private final Session observer;
    private final List<Session> sessions = new ArrayList<>();
    private final List<Work> commits = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private TableState latest = new TableState();

    /** @param clients an observer and three sessions, all outside a transaction */
    DefinitionSchedule(long seed, List<Client> clients, Map<String, Integer> counts) {
        this.random = new Random(seed);
        this.counts = counts;
        this.observer = new Session("observer", clients.getFirst());
        for (Client client : clients.subList(1, 3 + random.nextInt(2))) {
            sessions.add(new Session("" + (char) ('A' + sessions.size()), client));
        }
    }

    @Override
    public String log() {
        return String.join("\n", log);
    }

    @Override
    public void run() {
        control(observer, "DROP TABLE IF EXISTS defined");
        execute(observer, TableState.CREATE);
        for (int i = 0; i < 4; i++) {
            execute(observer, TableState.change(random));
        }
        for (int i = 0; i < STEPS; i++) {
            step(sessions.get(random.nextInt(sessions.size())));
        }
        sessions.stream().filter(session -> session.work != null).forEach(this::commit);
        observe();
    }

    private void step(Session session) {
        int choice = random.nextInt(20);
        if (session.work == null && choice < 11) {
            session.readCommitted = choice < 3;
            control(session, "BEGIN ISOLATION LEVEL " + (session.readCommitted ? "READ COMMITTED" : "REPEATABLE READ"));
            session.work = new Work(commits.size(), latest);
            execute(session, TableState.INDEXES);
        } else if (session.work != null && choice < 4) {
            commit(session);
            observe();
        } else if (session.work != null && choice == 4) {
            rollback(session);
        } else if (session.work != null && choice < 9) {
            execute(session, choice == 5 ? TableState.INDEXES : TableState.query(random.nextBoolean()));
        } else {
            TableState seen = session.work == null ? latest : session.work.view;
            execute(session, choice >= 16 || !seen.exists ? seen.definition(random) : TableState.change(random));
        }
    }

    /** Checks the committed rows, also through the index. */
    private void observe() {
        execute(observer, TableState.query(false));
        execute(observer, TableState.query(true));
    }

    private void execute(Session session, Step step) {
        List<Session> holders = sessions.stream()
                .filter(other -> !other.equals(session) && mayBlock(other, session, step)).toList();
        if (session.work == null && holders.size() == 1
                && (step.kind() == Kind.DEFINITION || holders.getFirst().work.defines)) {
            race(session, step, holders.getFirst());
            return;
        }
        if (!holders.isEmpty()) {
            control(session, "SET lock_timeout = 5");
        }
        start(session, step.sql());
        String actual = result(session);
        session.locks = session.work != null && step.kind().compareTo(session.locks) > 0 ? step.kind() : session.locks;
        // Allowed: locks-of-definitions
        if (!holders.isEmpty() && actual.equals(LOCK_TIMEOUT)) {
            count("lock timeouts");
            abort(session);
        } else {
            check(session, step, actual);
        }
        if (!holders.isEmpty()) {
            control(session, "SET lock_timeout = 0");
        }
    }

    private static boolean mayBlock(Session holder, Session requester, Step step) {
        return step.kind() != Kind.QUERY && holder.locks != Kind.QUERY && (step.kind() == Kind.DEFINITION
                || holder.locks == Kind.DEFINITION || holder.readCommitted || requester.readCommitted);
    }

    /**
     * Commits {@code holder} while an autocommit statement runs or waits. One of the two changes the definition. If both succeed, the statement must
     * therefore have come second. It can come first only by making the commit fail, or without an effect.
     */
    private void race(Session session, Step step, Session holder) {
        Work work = holder.work;
        TableState before = latest;
        start(session, step.sql());
        // The observer gives the statement time to request its lock.
        start(observer, TableState.INDEXES.sql());
        result(observer);
        start(holder, "COMMIT");
        String committed = result(holder);
        String actual = result(session);
        count("waits");
        if (committed.equals(CONFLICT) || !(work.redefines() || !work.changedKeys().isEmpty())) {
            check(session, step, actual);
            checkCommit(holder, committed);
        } else {
            checkCommit(holder, committed);
            if (hasEffect(step, actual) || !actual.equals(predict(step, before.copy()))) {
                check(session, step, actual);
            }
        }
        observe();
    }

    private static String predict(Step step, TableState state) {
        try {
            return step.effect().apply(state);
        } catch (Statement.Rejected e) {
            return e.getMessage();
        }
    }

    private static boolean hasEffect(Step step, String result) {
        return result.equals(step.kind() == Kind.DEFINITION ? DONE : "changed 1");
    }

    /** Checks the result of a statement, and applies it to the model. */
    private void check(Session session, Step step, String actual) {
        Work work = session.work == null ? new Work(commits.size(), latest) : session.work;
        Conflict conflict = conflict(work);
        if (session.readCommitted && conflict != Conflict.CERTAIN) {
            advance(work, conflict);
        }
        TableState after = work.view.copy();
        String expected = predict(step, after);
        // A statement may detect the conflict that its commit would have.
        boolean mayConflict = (session.readCommitted && conflict != Conflict.NONE)
                || (step.kind() != Kind.QUERY
                        && since(work).anyMatch(other -> other.defines || step.kind() == Kind.DEFINITION))
                || (step.kind() != Kind.QUERY && conflict != Conflict.NONE);
        if (!expect(session, session.readCommitted && conflict == Conflict.CERTAIN ? CONFLICT : expected, actual,
                mayConflict)) {
            abort(session);
        } else if (hasEffect(step, actual)) {
            work.view = after;
            work.defines |= step.kind() == Kind.DEFINITION;
            work.hasWritten = true;
            if (session.work == null) {
                apply(work);
            }
        }
    }

    private Stream<Work> since(Work work) {
        return commits.stream().skip(work.version);
    }

    private Conflict conflict(Work work) {
        if (!work.hasWritten) {
            return Conflict.NONE;
        }
        Set<Long> keys = work.changedKeys();
        if (since(work).anyMatch(other -> work.redefines()
                ? other.redefines() || !other.changedKeys().isEmpty()
                : other.redefines() ? !keys.isEmpty() : other.changedKeys().stream().anyMatch(keys::contains))
                || merged(work).violatesUniqueKey()) {
            return Conflict.CERTAIN;
        }
        // Schedule predicts the other conflicts between rows exactly.
        // Allowed: possible-conflict
        return work.hasAdvancedPastWrites || since(work).findAny().isPresent() ? Conflict.POSSIBLE : Conflict.NONE;
    }

    /** Returns the latest state with the changes of a transaction that has no conflict. */
    private TableState merged(Work work) {
        if (work.redefines()) {
            return work.view;
        }
        TableState merged = latest.copy();
        work.changedKeys().forEach(key -> merged.rows.compute(key, (_, _) -> work.view.rows.get(key)));
        return merged;
    }

    private void advance(Work work, Conflict conflict) {
        work.view = merged(work);
        work.defines = work.redefines();
        work.base = latest;
        work.version = commits.size();
        work.hasAdvancedPastWrites = conflict != Conflict.NONE;
    }

    private void apply(Work work) {
        if (work.hasWritten) {
            latest = merged(work);
            commits.add(work);
        }
    }

    private void commit(Session session) {
        start(session, "COMMIT");
        checkCommit(session, result(session));
    }

    private void checkCommit(Session session, String actual) {
        Conflict conflict = conflict(session.work);
        if (expect(session, conflict == Conflict.CERTAIN ? CONFLICT : DONE, actual, conflict == Conflict.POSSIBLE)) {
            count(session.work.defines ? "commits of definitions" : "commits");
            apply(session.work);
        }
        ended(session);
    }

    private void abort(Session session) {
        if (session.work != null) {
            rollback(session);
        }
    }

    private void rollback(Session session) {
        control(session, "ROLLBACK");
        ended(session);
    }

    private static void ended(Session session) {
        session.work = null;
        session.readCommitted = false;
        session.locks = Kind.QUERY;
    }

    private void control(Session session, String sql) {
        start(session, sql);
        expect(session, DONE, result(session), false);
    }

    private void start(Session session, String sql) {
        log.add(session.name + ": " + sql);
        count("statements");
        session.client.start(sql, List.of());
    }

    private String result(Session session) {
        String result = session.client.result();
        log.add(session.name + " -> " + result);
        return result;
    }

    /** Returns false after a conflict. */
    private boolean expect(Session session, String expected, String actual, boolean mayConflict) {
        if (!actual.equals(expected) && !(mayConflict && actual.equals(CONFLICT))) {
            throw new AssertionError("session " + session.name + ": expected " + expected + ", but got " + actual
                    + "; its last error: " + session.client.lastFailure());
        }
        if (actual.equals(CONFLICT)) {
            count(expected.equals(CONFLICT) ? "required conflicts" : "allowed conflicts");
        }
        return !actual.equals(CONFLICT);
    }

    private void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }
}
