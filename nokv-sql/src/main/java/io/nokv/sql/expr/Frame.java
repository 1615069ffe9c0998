package io.nokv.sql.expr;

import io.nokv.sql.limit.RowMemory;
import java.time.ZoneId;

/** What an expression may ask of the running statement besides its row. One thread at a time. */
public interface Frame extends MatchContext {
    /** Stands for the version that the statement reads, including the changes of its transaction. */
    long STATEMENT_VERSION = 0;

    /** Value of the i-th '?', from 0. */
    Object parameter(int index);

    /** Returns the memory to which large values are charged. */
    RowMemory rowMemory();

    /** The current row of the outer query that has this slot. */
    Object[] outer(int slot);

    /** Returns the value of an expression that reads no row. An execution evaluates it only once. */
    default Object once(Expr constant) {
        return constant.eval(null, this);
    }

    /** Returns the value of {@code now()}: the start of the transaction. */
    long nowMillis();

    /** Returns the time at which the statement began. */
    default long statementMillis() {
        return nowMillis();
    }

    /** Fails if the result of an expression cannot be a time with microseconds. */
    default void requireMicros() {}

    /** Returns the current time, which advances during the statement. */
    default long clockMillis() {
        return nowMillis();
    }

    /** Mount that paths without one mean; also CURRENT_CATALOG's answer. */
    String mount();

    String user();

    /** In which times are read, written and taken apart. */
    ZoneId zone();

    /** Whether the client is one of PostgreSQL, where names that nobody quotes are in lower case. */
    boolean isOfPostgres();

    /** Returns the session's value of a setting by its lower-case name, or null if the session has none. */
    String setting(String name);

    ObjectNames objectNames();

    PathFunctions paths();

    /** Returns the version that FOR SYSTEM_TIME AS OF reads for this time. It is stable within the statement. */
    long versionAsOf(long millis);
}
