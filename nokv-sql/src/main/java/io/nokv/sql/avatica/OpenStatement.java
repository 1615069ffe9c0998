package io.nokv.sql.avatica;

import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.limit.SessionMemory;
import org.apache.calcite.avatica.Meta;

/** A statement of a connection: perhaps prepared, perhaps with an open result. Used under the connection's turn. */
final class OpenStatement {
    final int id;
    final SessionMemory.Charge memory;
    /** Null until prepared. */
    TypedStatement plans;
    /** The plan of the last execution. */
    PreparedSql prepared;
    /** Of {@link #prepared}. */
    Meta.Signature signature;
    /** Of every execution of the prepared statement; 0 for all. */
    long maxRows;
    /** Whether the client fetches the rows that a batch returns, as its generated keys. */
    boolean keepsBatchKeys;
    /** Whether it was prepared by itself or with its first execution, so that it outlives its results. */
    boolean isReusable;
    /** The result that is not read to its end, or null. */
    RowCursor cursor;

    OpenStatement(int id, SessionMemory.Charge memory) {
        this.memory = memory;
        this.id = id;
    }

    boolean hasOpenCursor() {
        return cursor != null && !cursor.ended();
    }

    void closeCursor() {
        RowCursor c = cursor;
        cursor = null;
        if (c != null) {
            c.close();
        }
    }
}
