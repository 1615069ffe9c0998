package io.nokv.jdbc;

import java.sql.SQLWarning;
import org.jspecify.annotations.Nullable;

/** The notices of a statement's last execution, as a chain of warnings. Thread-safe. */
final class StatementWarnings {
    /** The SQLSTATE of PostgreSQL's notices. */
    private static final String NOTICE = "00000";

    /** A statement that has warnings. */
    interface Owner {
        StatementWarnings warnings();
    }

    private @Nullable SQLWarning first;

    synchronized void add(String notice) {
        SQLWarning warning = new SQLWarning(notice, NOTICE);
        if (first == null) {
            first = warning;
        } else {
            first.setNextWarning(warning);
        }
    }

    synchronized @Nullable SQLWarning first() {
        return first;
    }

    synchronized void clear() {
        first = null;
    }
}
