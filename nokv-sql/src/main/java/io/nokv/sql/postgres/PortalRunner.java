package io.nokv.sql.postgres;

import io.nokv.sql.api.Column;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.session.CopyReceiver;
import io.nokv.sql.session.Executions;
import io.nokv.sql.session.Portal;
import io.nokv.sql.session.Session;
import io.nokv.sql.session.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The sender of the results of portals, for simple and extended queries alike. It writes their rows; the caller writes the message that ends them. */
final class PortalRunner {
    /** The outcome of one execution. */
    sealed interface Outcome {}

    /** The statement has completed with a command tag. */
    record Completed(String tag) implements Outcome {}

    /** The row limit was reached. */
    record Suspended() implements Outcome {}

    /** The client now sends the rows of COPY FROM. */
    record Copying(CopyReceiver rows, Executions.Started statement) implements Outcome {}

    static final boolean[] BINARY = {true};

    private final Session session;
    private final Transaction transaction;
    private final Executions executions;
    private final Output out;
    /** Whether a simple query has yet to send its RowDescription. */
    private final DescribedOrigins origins = new DescribedOrigins();
    private boolean undescribed;

    PortalRunner(Session session, Output out) {
        this.session = session;
        this.transaction = session.transaction();
        this.executions = session.executions();
        this.out = out;
    }

    /**
     * Runs or continues a portal whose statement is not empty.
     *
     * @param maxRows the row limit; 0 or less for none
     * @param last whether the transaction commits right after this statement unless a block is open
     */
    Outcome run(String name, Portal portal, int maxRows, boolean last) {
        transaction.admit(portal);
        portal.acquire(name);
        try {
            if (portal.statement.command() instanceof SessionCommand.Copy(CopyStatement copy)) {
                return copy.from() ? copyIn(copy, portal) : copyOut(copy, portal, last);
            }
            if (!portal.isStarted()) {
                String tag = session.commands().start(portal, last, maxRows > 0);
                if (tag != null) {
                    return new Completed(tag);
                }
            }
            long count = read(portal, maxRows <= 0 ? Long.MAX_VALUE : maxRows, row -> send(row, portal));
            portal.release();
            return portal.hasEnded() ? new Completed(portal.statement.tag(count)) : new Suspended();
        } catch (RuntimeException | Error e) {
            portal.close();
            throw e;
        } finally {
            executions.suspend();
        }
    }

    /** Describes and runs the portal of a simple query. As in PostgreSQL, a change or FETCH that fails is not described. */
    Outcome runSimple(Portal portal, boolean last) {
        undescribed = !portal.columns.isEmpty();
        try {
            if (portal.statement.isQuery()) {
                describe(portal);
            }
            Outcome outcome = run("", portal, 0, last);
            describe(portal);
            return outcome;
        } finally {
            undescribed = false;
        }
    }

    /** Writes all rows of a point query to the buffer, from which the caller can still remove them. Returns their number. */
    long runWithoutSending(Portal portal) {
        transaction.admit(portal);
        transaction.start(portal, false);
        long count = 0;
        for (Object[] row = portal.next(); row != null; row = portal.next(), count++) {
            send(row, portal);
        }
        return count;
    }

    private void describe(Portal portal) {
        if (undescribed) {
            undescribed = false;
            describe(portal.columns, portal.formats);
        }
    }

    /** Sends the description of a result. */
    void describe(List<Column> columns, boolean[] formats) {
        Reply.columns(out.buffer(), columns, formats, origins);
    }

    private void send(Object[] row, Portal portal) {
        describe(portal);
        out.expect(row, portal.statement);
        Reply.row(out.buffer(), row, portal.columns, portal.formats, transaction.settings().zone());
    }

    /** Reads up to {@code max} rows of a started portal, and returns their number. */
    private long read(Portal portal, long max, Consumer<Object[]> each) {
        executions.resume(portal);
        long count = 0;
        while (count < max) {
            Object[] row = portal.next();
            if (row == null) {
                break;
            }
            each.accept(row);
            count++;
            if (out.isFull()) {
                if (out.isSlow()) {
                    portal.pause();
                }
                out.send();
            }
        }
        portal.pause();
        return count;
    }

    // ---- COPY -------------------------------------------------------------------------------------------------

    private Outcome copyIn(CopyStatement statement, Portal portal) {
        CopyReceiver rows = new SessionCopyFormats(session).receiver(statement);
        Reply.copyBegins(out.buffer(), 'G', rows.columns(), rows.isBinary());
        return new Copying(rows, executions.startOf(portal.statement.sql()));
    }

    private Outcome copyOut(CopyStatement statement, Portal portal, boolean last) {
        try (Portal query = portal.inner(Objects.requireNonNull(portal.statement.inner()), portal.values)) {
            CopyOut copy = CopyOut.of(statement.options(), query.columns, transaction.settings().zone());
            transaction.start(query, last);
            Reply.copyBegins(out.buffer(), 'H', query.columns.size(), copy.isBinary());
            if (copy.hasHeader()) {
                Reply.copyLine(out.buffer(), copy::header);
            }
            long count = read(query, Long.MAX_VALUE, row -> {
                out.expect(row, query.statement);
                Reply.copyLine(out.buffer(), line -> copy.row(line, row));
            });
            if (copy.isBinary()) {
                Reply.copyLine(out.buffer(), copy::trailer);
            }
            Reply.plain(out.buffer(), 'c');
            return new Completed("COPY " + count);
        }
    }
}
