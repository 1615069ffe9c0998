package io.nokv.sql.foreignkey;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.References;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.scratch.RowLog;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The tables that one statement reaches through foreign keys, whatever its user's privileges are. It caches their definitions. Used by one thread. */
public final class LinkedTables {
    final Execution execution;
    final TableWriter storage;
    private final TableWriter ofUser;
    private final Map<References.Incoming, Link> links = new HashMap<>();

    public LinkedTables(Execution execution, NamespaceTxn txn) {
        this.execution = execution;
        this.ofUser = txn.tables(execution.mount());
        this.storage = ofUser.forConstraints();
    }

    Link toParent(TableDefinition child, ForeignKey constraint) {
        return links.computeIfAbsent(References.Incoming.of(child.name(), constraint), incoming -> {
            TableDefinition parent = decoded(storage.find(constraint.parentName()));
            if (parent == null || !parent.references().incoming().contains(incoming)) {
                throw unrestored(child, constraint.parentName());
            }
            return new Link(child, constraint, parent);
        });
    }

    Link toChild(TableDefinition parent, References.Incoming incoming) {
        return links.computeIfAbsent(incoming, _ -> {
            TableDefinition child = decoded(storage.find(incoming.child()));
            ForeignKey constraint = child == null ? null : child.references().find(incoming.constraint());
            if (child == null || constraint == null || !constraint.parentName().equals(parent.name())) {
                throw unrestored(parent, incoming.child());
            }
            return new Link(child, constraint, parent);
        });
    }

    @Nullable
    TableDefinition decoded(@Nullable StoredTable table) {
        return table == null ? null : DefinitionCodec.decode(execution.mount(), table);
    }

    boolean mayRead(TableDefinition table) {
        return (ofUser.privileges(Link.stored(table).table()) & StoredTable.SELECT) != 0;
    }

    RowLog newLog() {
        return new RowLog(execution.terms().workspace().scratch());
    }

    /** Returns the error for a constraint that only one of its tables has. A restore publishes them one at a time. */
    public static SqlFailure unrestored(TableDefinition table, String other) {
        return SqlState.WRONG_OBJECT_STATE
                .failure("table \"" + table.label() + "\" shares a foreign key with table \"" + other
                        + "\", which has not been restored")
                .withHint("finish the restore of the mount, or drop the table with CASCADE");
    }
}
