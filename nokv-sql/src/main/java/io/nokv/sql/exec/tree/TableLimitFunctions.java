package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.catalog.TableFunction.TableUsageRow;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import java.util.Objects;

/** The table functions TABLE_USAGE and SET_TABLE_LIMIT. */
final class TableLimitFunctions {
    private TableLimitFunctions() {}

    /** @param arguments (mount) */
    static TableUsageRow usage(Execution x, Object[] arguments) {
        String mount = Objects.requireNonNullElse((String) arguments[0], x.mount());
        return new TableUsageRow(mount, x.views().current().tables(mount).usage());
    }

    /** Sets the limit at once, outside the session's transaction, as a quota is set. The arguments are (mount, limit_bytes). */
    static TableUsageRow setLimit(Execution x, Object[] arguments) {
        if (arguments[0] == null || arguments[1] == null) {
            throw SqlState.NULL_NOT_ALLOWED
                    .failure("the arguments of SET_TABLE_LIMIT must not be NULL; the limit 0 removes the limit");
        }
        String mount = (String) arguments[0];
        try (NamespaceTxn txn = x.namespace().begin(0)) {
            txn.tables(mount).setLimit(((Number) arguments[1]).longValue());
            TableReader.Usage usage = txn.tables(mount).usage();
            txn.commit();
            return new TableUsageRow(mount, usage);
        }
    }
}
