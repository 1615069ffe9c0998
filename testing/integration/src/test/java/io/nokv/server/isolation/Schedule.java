package io.nokv.server.isolation;

import io.nokv.server.isolation.Statement.Policy;
import io.nokv.server.isolation.Transaction.Conflict;
import io.nokv.server.isolation.Transaction.Lock;
import io.nokv.server.isolation.Transaction.Mode;
import io.nokv.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * One random interleaving of two or three sessions. The model predicts the result of every step, including whether a statement waits.
 *
 * <p>One statement runs at a time, except for one that waits for a lock. The manual does not define in which order a statement locks its rows, so a
 * step is dropped if its outcome would depend on that order.
 */
final class Schedule implements Schedules.Interleaving {
    private static final int STEPS = 40;
    private static final String CONFLICT = "40001";
    private static final String DEADLOCK = "40P01";
    private static final String DONE = "changed 0";

    /** The model's state of a session. */
    private static final class Session {
        final String name;
        final Client client;
        boolean inBlock;
        boolean keepsSnapshot;
        boolean readCommitted;
        boolean hadLockingClause;
        /** Null until the first statement of the transaction. */
        Transaction txn;
        Transaction atSavepoint;
        /** The unique keys that the transaction, or its waiting statement, may have locked. */
        final Set<Object> keys = new HashSet<>();

        Session(String name, Client client) {
            this.name = name;
            this.client = client;
        }
    }

    /**
     * The statement that waits.
     *
     * @param blocked the rows on which {@code holder} has a conflicting lock
     * @param mayAdvance whether the statement continues with changed rows
     */
    private record Waiter(Session session, Statement statement, List<Node> rows, Session holder, List<Node> blocked,
            boolean mayAdvance) {}

    private final Random random;
    private final Workload workload;
    private final History history = new History();
    private final List<Session> sessions = new ArrayList<>();
    private final Session observer;
    private final Map<String, Integer> counts;
    private final List<String> log = new ArrayList<>();
    private Waiter waiter;
    private int lastTag;

    /** @param clients an observer and three sessions, all outside a transaction */
    Schedule(long seed, Workload workload, List<Client> clients, Map<String, Integer> counts) {
        this.workload = workload;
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
        workload.reset(random).forEach(sql -> call(observer, sql, List.of()));
        for (int i = 0; i < 8; i++) {
            execute(observer, workload.insert(random, history.latest, ++lastTag));
        }
        for (int i = 0; i < STEPS; i++) {
            Session session = sessions.get(random.nextInt(sessions.size()));
            if (waiter != null && waiter.session.client.isDone()) {
                expect(waiter.session, "a wait", false);
            }
            if (waiter == null || !session.equals(waiter.session)) {
                step(session);
            }
        }
        if (waiter != null) {
            commit(waiter.holder);
        }
        sessions.stream().filter(session -> session.inBlock).forEach(this::commit);
        read(observer);
    }

    private void step(Session session) {
        int choice = random.nextInt(20);
        if (!session.inBlock && choice < 12) {
            session.inBlock = true;
            session.keys.clear();
            session.keepsSnapshot = choice < 2;
            session.readCommitted = !session.keepsSnapshot;
            control(session, session.keepsSnapshot
                    ? "BEGIN ISOLATION LEVEL REPEATABLE READ"
                    : choice >= 8 ? "BEGIN ISOLATION LEVEL READ COMMITTED" : "BEGIN");
        } else if (session.txn != null && choice < 4) {
            commit(session);
        } else if (session.txn != null && choice == 4) {
            rollback(session);
        } else if (session.inBlock && choice == 5 && waiter == null) {
            savepoint(session);
        } else if (session.inBlock && choice < 8) {
            read(session);
        } else {
            Statement statement = workload.statement(random, transactionOf(session).view(), ++lastTag);
            execute(session, session.readCommitted ? statement.atReadCommitted() : statement);
        }
    }

    private Transaction transactionOf(Session session) {
        return session.txn == null ? new Transaction(history) : session.txn.copy();
    }

    private void read(Session session) {
        Transaction txn = transactionOf(session);
        Conflict conflict = session.readCommitted ? txn.advance() : Conflict.NONE;
        session.txn = session.inBlock ? txn : null;
        start(session, workload.query(), List.of());
        if (!expect(session, conflict == Conflict.CERTAIN ? CONFLICT : txn.view().rows().toString(),
                conflict == Conflict.POSSIBLE)) {
            abort(session);
        } else if (session.readCommitted) {
            count("reads at READ COMMITTED");
        }
    }

    /** Sets a savepoint, or rolls back to the one that is set. */
    private void savepoint(Session session) {
        if (session.atSavepoint == null) {
            // The model fixes the transaction's version here, and SAVEPOINT alone does not.
            if (session.txn == null) {
                read(session);
            }
            control(session, "SAVEPOINT s");
            session.atSavepoint = session.txn.copy();
        } else {
            control(session, "ROLLBACK TO SAVEPOINT s");
            session.txn = session.txn.withChangesOf(session.atSavepoint);
        }
    }

    private void commit(Session session) {
        Transaction txn = transactionOf(session);
        Conflict conflict = txn.hasWritten() ? txn.conflict() : Conflict.NONE;
        start(session, "COMMIT", List.of());
        if (expect(session, conflict == Conflict.CERTAIN ? CONFLICT : DONE, conflict == Conflict.POSSIBLE)) {
            count("commits");
            history.commit(txn);
        }
        boolean hadWaiter = waiter != null;
        ended(session);
        if (txn.hasWritten() && !hadWaiter) {
            read(observer);
        }
    }

    private void rollback(Session session) {
        control(session, "ROLLBACK");
        ended(session);
    }

    private void ended(Session session) {
        session.inBlock = false;
        session.keepsSnapshot = false;
        session.readCommitted = false;
        session.hadLockingClause = false;
        session.txn = null;
        session.atSavepoint = null;
        session.keys.clear();
        if (waiter != null && waiter.holder.equals(session)) {
            Waiter released = waiter;
            waiter = null;
            resume(released);
        }
    }

    // ---- statements -------------------------------------------------------------------------------------------

    private void execute(Session session, Statement statement) {
        boolean locks = statement.hasLockingClause();
        if (statement.policy() == Policy.SKIP && session.keepsSnapshot) {
            return;
        }
        Transaction txn = transactionOf(session);
        Conflict advance = locks && !session.keepsSnapshot ? txn.advance() : Conflict.NONE;
        if (advance == Conflict.CERTAIN) {
            start(session, statement);
            fail(session, CONFLICT, false);
            return;
        }
        List<Node> candidates = statement.rows(txn);
        if (candidates.stream().anyMatch(row -> isUncertain(session, row, statement.mode()))) {
            return;
        }
        List<Node> rows = statement.policy() == Policy.SKIP
                ? candidates.stream().filter(row -> holders(session, List.of(row), statement.mode()).isEmpty()).limit(1)
                        .toList()
                : candidates;
        if (!keyHolders(session, statement, rows).isEmpty()) {
            return;
        }
        List<Session> holders = holders(session, rows, statement.mode());
        if (holders.isEmpty()) {
            session.hadLockingClause |= locks && session.inBlock;
            start(session, statement);
            complete(session, txn, statement, rows, locks);
        } else if (statement.policy() == Policy.NOWAIT) {
            start(session, statement);
            session.hadLockingClause = session.inBlock;
            session.txn = session.inBlock ? txn : null;
            fail(session, "55P03", txn.conflict() != Conflict.NONE || isOutdated(txn, statement, rows));
        } else if (holders.size() == 1 && (!locks || (advance == Conflict.NONE
                && !holders(session, rows.subList(0, 1), statement.mode()).isEmpty()))) {
            block(session, txn, statement, rows, holders.getFirst());
        }
    }

    private static boolean isOutdated(Transaction txn, Statement statement, List<Node> rows) {
        return rows.stream().anyMatch(row -> txn.isOutdated(row) || (statement.usesPath() && txn.hasOutdatedPath(row)));
    }

    /** Returns the other sessions that have, or may have, a conflicting lock on one of the rows. */
    private List<Session> holders(Session requester, List<Node> rows, Mode mode) {
        return sessions.stream().filter(other -> !other.equals(requester) && other.txn != null
                && other.txn.locks.stream().anyMatch(lock -> lock.mode().conflictsWith(mode)
                        && rows.stream().anyMatch(row -> row.id() == lock.node())))
                .toList();
    }

    /**
     * Records the unique keys that a statement may lock, and returns the sessions that it could wait for. {@link DefinitionSchedule} covers such waits,
     * which occur only at READ COMMITTED.
     */
    private List<Session> keyHolders(Session requester, Statement statement, List<Node> rows) {
        List<Object> keys = workload.lockedKeys(statement, rows);
        requester.keys.addAll(keys);
        return sessions.stream()
                .filter(other -> !other.equals(requester) && (other.readCommitted || requester.readCommitted)
                        && (other.inBlock || (waiter != null && waiter.session.equals(other)))
                        && keys.stream().anyMatch(other.keys::contains))
                .toList();
    }

    /** Returns whether a request could meet a lock that a waiting or restarted statement may have taken. */
    private boolean isUncertain(Session requester, Node row, Mode mode) {
        if (waiter != null && mode.conflictsWith(waiter.statement.mode()) && contains(waiter.rows, row)
                && !(requester.equals(waiter.holder) && contains(waiter.blocked, row))) {
            return true;
        }
        return sessions.stream().anyMatch(other -> !other.equals(requester) && other.txn != null && other.txn.locks
                .stream()
                .anyMatch(lock -> !lock.isCertain() && lock.node() == row.id() && lock.mode().conflictsWith(mode)));
    }

    private static boolean contains(List<Node> rows, Node row) {
        return rows.stream().anyMatch(each -> each.id() == row.id());
    }

    /**
     * Checks the result of a started statement that has all its locks.
     *
     * @param checks whether the statement compares its transaction with the latest version
     */
    private void complete(Session session, Transaction before, Statement statement, List<Node> rows, boolean checks) {
        if (statement.hasLockingClause() && rows.stream().anyMatch(before::isOutdated)) {
            fail(session, CONFLICT, false);
            return;
        }
        Transaction after = before.copy();
        String expected;
        try {
            expected = statement.apply(after, rows);
        } catch (Statement.Rejected e) {
            expected = e.getMessage();
            after = before;
        }
        boolean mayConflict = checks && after.conflict() != Conflict.NONE;
        if (!expect(session, expected, mayConflict)) {
            abort(session);
        } else if (session.inBlock) {
            session.txn = after;
        } else {
            history.commit(after);
            session.txn = null;
        }
    }

    private void fail(Session session, String sqlState, boolean mayConflict) {
        if (!expect(session, sqlState, mayConflict)) {
            abort(session);
        }
    }

    private void abort(Session session) {
        session.txn = null;
        if (session.inBlock) {
            rollback(session);
        }
    }

    // ---- waits ------------------------------------------------------------------------------------------------

    private void block(Session session, Transaction txn, Statement statement, List<Node> rows, Session holder) {
        if (waiter != null) {
            if (session.equals(waiter.holder) && holder.equals(waiter.session)) {
                deadlock(session, statement);
            }
            return;
        }
        session.hadLockingClause |= statement.hasLockingClause() && session.inBlock;
        boolean mayAdvance = !session.keepsSnapshot && (session.txn == null || session.hadLockingClause);
        start(session, statement);
        if (!session.client.awaitLockRequest()) {
            expect(session, "a wait", false);
        }
        count("waits");
        session.txn = txn;
        waiter = new Waiter(session, statement, rows, holder,
                rows.stream().filter(row -> !holders(session, List.of(row), statement.mode()).isEmpty()).toList(),
                mayAdvance);
    }

    /** Either statement may be the victim. Both transactions are rolled back. */
    private void deadlock(Session session, Statement statement) {
        Session other = waiter.session;
        waiter = null;
        start(session, statement);
        Await.until("the deadlock to be detected", Duration.ofMinutes(2),
                () -> session.client.isDone() || other.client.isDone());
        Session victim = session.client.isDone() ? session : other;
        Session survivor = victim.equals(session) ? other : session;
        expect(victim, DEADLOCK, false);
        count("deadlocks");
        abort(victim);
        abandon(survivor);
    }

    /** Accepts any result of a statement in a transaction block, and rolls that transaction back. */
    private void abandon(Session session) {
        // A restart may wait for the third session.
        sessions.stream().filter(other -> !other.equals(session) && other.inBlock).forEach(this::rollback);
        // Allowed: uncertain-locks
        log.add(session.name + " -> " + session.client.result() + " (any result is allowed)");
        abort(session);
    }

    /** Checks a waiting statement after the transaction that blocked it has ended. */
    private void resume(Waiter released) {
        Session session = released.session;
        Statement statement = released.statement;
        Transaction txn = session.txn;
        List<Node> checked = statement.hasLockingClause() || !session.inBlock ? released.rows : released.blocked;
        boolean restarts = checked.stream().anyMatch(txn::isOutdated)
                || (statement.usesPath() && released.rows.stream().anyMatch(txn::hasOutdatedPath));
        if (!restarts && released.rows.stream().anyMatch(txn::isOutdated)) {
            // The statement notices the change of a row that it did not wait for either now or at the commit.
            abandon(session);
        } else if (!restarts) {
            continueAfterWait(released, txn);
        } else if (!released.mayAdvance || txn.advance() == Conflict.CERTAIN) {
            fail(session, CONFLICT, false);
        } else {
            released.rows.forEach(row -> txn.locks.add(new Lock(row.id(), statement.mode(), false)));
            restart(session, txn, statement);
        }
    }

    private void continueAfterWait(Waiter released, Transaction txn) {
        Session session = released.session;
        Conflict conflict = Conflict.NONE;
        if (!session.inBlock) {
            Transaction trial = txn.copy();
            try {
                released.statement.apply(trial, released.rows);
                conflict = trial.hasWritten() ? trial.conflict() : Conflict.NONE;
            } catch (Statement.Rejected _) {
                // The statement fails before its commit.
            }
        }
        switch (conflict) {
            case NONE -> complete(session, txn, released.statement, released.rows, true);
            case CERTAIN -> restart(session, new Transaction(history), released.statement);
            case POSSIBLE -> throw new Unpredictable(session.client);
        }
    }

    /** The end of a schedule whose autocommit statement may or may not have been retried. */
    static final class Unpredictable extends RuntimeException {
        private static final long serialVersionUID = 1;
        final transient Client running;

        Unpredictable(Client running) {
            this.running = running;
        }
    }

    private void restart(Session session, Transaction txn, Statement statement) {
        count("restarts");
        List<Node> rows = statement.rows(txn);
        holders(session, rows, statement.mode()).forEach(this::rollback);
        keyHolders(session, statement, rows).forEach(this::rollback);
        complete(session, txn, statement, rows, session.inBlock);
    }

    // ---- calls ------------------------------------------------------------------------------------------------

    private void start(Session session, Statement statement) {
        start(session, statement.sql(), statement.parameters());
    }

    private void start(Session session, String sql, List<Object> parameters) {
        log.add(session.name + ": " + (sql.equals(workload.query()) ? "read all" : sql)
                + (parameters.isEmpty() ? "" : " with " + parameters));
        count("statements");
        session.client.start(sql, parameters);
    }

    private void call(Session session, String sql, List<Object> parameters) {
        start(session, sql, parameters);
        log.add(session.name + " -> " + session.client.result());
    }

    private void control(Session session, String sql) {
        start(session, sql, List.of());
        expect(session, DONE, false);
    }

    /** Waits for the result of the started statement. Returns false after a conflict. */
    private boolean expect(Session session, String expected, boolean mayConflict) {
        String actual = session.client.result();
        log.add(session.name + " -> " + actual);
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
