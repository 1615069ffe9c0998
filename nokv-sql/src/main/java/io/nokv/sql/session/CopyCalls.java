package io.nokv.sql.session;

import io.nokv.base.memory.MemoryPool;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.SessionMemory;
import io.nokv.sql.parse.CopyStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * COPY for a caller that has only statements. COPY TO returns pieces of its data as rows. COPY FROM is executed once for each piece, with the number of
 * the earlier bytes, and ends with a NULL piece. Any other call fails an unfinished COPY, so that no part of it is committed.
 */
final class CopyCalls implements AutoCloseable {
    static final List<Column.Type> PARAMETERS = List.of(Column.Type.BIGINT, Column.Type.VARBINARY);
    static final List<Column> COLUMNS = List.of(new Column("data", "", Column.Type.VARBINARY, 0, 0, false, ""),
            new Column("rows", "", Column.Type.BIGINT, 0, 0, false, ""));

    private final Transaction transaction;
    private final SessionMemory memory;
    private final MemoryPool rowPool;
    private @Nullable CopyFormats formats;
    private volatile @Nullable Unfinished unfinished;

    private record Unfinished(String sql, CopyReceiver receiver, SessionMemory.Charge charge, long bytes) {}

    private record Count(long updateCount) implements SqlResult {
        @Override
        public Object @Nullable [] next() {
            return null;
        }

        @Override
        public void close() {}
    }

    CopyCalls(Transaction transaction, SessionMemory memory, MemoryPool rowPool) {
        this.transaction = transaction;
        this.memory = memory;
        this.rowPool = rowPool;
    }

    void use(CopyFormats given) {
        formats = given;
    }

    CopyFormats formats() {
        if (formats == null) {
            throw SqlState.NOT_SUPPORTED.failure("COPY requires a client's connection");
        }
        return formats;
    }

    boolean isUnfinished() {
        return unfinished != null;
    }

    /** Processes one piece of COPY FROM. The count is 0 before the last one. A failure aborts the transaction. */
    SqlResult receive(Statement statement, CopyStatement copy, List<Object> parameters) {
        try {
            if (parameters.size() != PARAMETERS.size()) {
                throw SqlState.NOT_SUPPORTED.failure("COPY FROM STDIN needs its data")
                        .withHint("call io.nokv.jdbc.CopyClient, or enter \\copy in the shell");
            }
            Unfinished open = unfinished;
            // After a reconnection, the remaining pieces must not begin a new COPY.
            if (!(parameters.getFirst() instanceof Number offset)
                    || offset.longValue() != (open == null ? 0 : open.bytes)
                    || (open != null && !open.sql.equals(statement.sql()))) {
                throw SqlState.CANCELLED.failure("COPY from stdin failed: a part of its data is missing");
            }
            if (open == null) {
                transaction.admit(new Portal(statement, parameters, List.of(), Portal.TEXT));
                open = new Unfinished(statement.sql(), formats().receiver(copy), memory.newCharge(), 0);
                unfinished = open;
            }
            if (parameters.getLast() instanceof byte[] data) {
                open.receiver.add(data);
                open.charge.set(open.receiver.bufferedBytes());
                unfinished = new Unfinished(open.sql, open.receiver, open.charge, open.bytes + data.length);
                return new Count(0);
            }
            long count = transaction.endCopy(open.receiver, rowPool);
            close();
            transaction.finish();
            return new Count(count);
        } catch (RuntimeException | Error e) {
            close();
            transaction.fail();
            throw e;
        }
    }

    /** Fails an unfinished COPY with its transaction, and returns whether there was one. */
    boolean abort() {
        if (unfinished == null) {
            return false;
        }
        close();
        transaction.fail();
        return true;
    }

    void requireFinished() {
        if (abort()) {
            throw new SqlFailure("55000", "COPY_IN_PROGRESS",
                    "the connection was used during COPY FROM, so the COPY has failed", null);
        }
    }

    @Override
    public void close() {
        Unfinished open = unfinished;
        unfinished = null;
        if (open != null) {
            open.charge.close();
            open.receiver.close();
        }
    }
}
