package io.nokv.sql.api;

import java.util.Objects;

/** A SQL error: SQLSTATE (never 00000), a stable reason name, and a message that names the offending thing. */
public final class SqlFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String sqlState;
    private final String reason;
    private int batchRow = -1;

    /** @param cause what lies below, or null */
    public SqlFailure(String sqlState, String reason, String message, Throwable cause) {
        super(message, cause);
        this.sqlState = Objects.requireNonNull(sqlState, "sqlState");
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** Returns the index of the row at which {@link SqlSession#executeBatch} failed, or -1. */
    public int batchRow() {
        return batchRow;
    }

    /** Returns this failure for one row of a batch. */
    public SqlFailure inBatchRow(int index) {
        SqlFailure copy = new SqlFailure(sqlState, reason, getMessage(), getCause());
        copy.batchRow = index;
        return copy;
    }

    public String sqlState() {
        return sqlState;
    }

    public String reason() {
        return reason;
    }
}
