package io.nokv.sql.engine;

import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.foreignkey.Enforcer;
import io.nokv.sql.foreignkey.LinkedTables;
import io.nokv.sql.foreignkey.PendingChecks;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.table.Constraints;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The foreign keys in the transactions of one session: their enforcement by statements, SET CONSTRAINTS, and the deferred checks. */
record SessionConstraints(SessionContext context, SessionPlans plans) {
    Enforcer enforcer(LinkedTables tables) {
        return new Enforcer(tables, context.transaction.inBlock() ? context.transaction.pendingChecks : null,
                this::requireChecks);
    }

    private void requireChecks(Execution statement, TableDefinition table, int column, List<Object[]> rows) {
        String name = CopyStatement.quoted(table.fields().get(column).label());
        PlannedStatement update = plans
                .prepareOver("UPDATE " + TableDraft.qualified(table) + " SET " + name + " = " + name, table).plan();
        Operator checks = Objects.requireNonNull(update.parts().getFirst().checks());
        try (Execution execution = new Execution(context.namespace, statement.views().current(), context.engine.ports(),
                statement.terms(), new Object[0], update.outerSlots())) {
            List<Object[]> current = TempScan.current(execution);
            for (Object[] row : rows) {
                statement.tick();
                current.clear();
                current.add(row);
                try (Cursor results = checks.open(execution)) {
                    Constraints.requireChecks(table, Objects.requireNonNull(results.next()));
                }
            }
        }
    }

    /** Executes SET CONSTRAINTS. No names mean all constraints. */
    void setMode(List<String> names, boolean deferred, DefinitionRun run) {
        context.advanceForStatement(false);
        run.checking(() -> {
            List<TableDefinition> tables = names.isEmpty() ? List.of() : context.tables();
            context.transaction.pendingChecks.setMode(names.isEmpty()
                    ? null
                    : names.stream().flatMap(name -> find(tables, name, deferred).stream()).toList(), deferred);
            run.checkPending(false);
        });
    }

    /** Returns the deferrable constraints of a name in all tables. */
    private static List<PendingChecks.Id> find(List<TableDefinition> tables, String name, boolean deferred) {
        List<PendingChecks.Id> found = new ArrayList<>();
        long named = 0;
        for (TableDefinition table : tables) {
            List<ForeignKey> keys = table.references().outgoing();
            keys.stream().filter(key -> key.name().equalsIgnoreCase(name) && key.rules().deferrable())
                    .forEach(key -> found.add(PendingChecks.Id.of(table, key)));
            named += Stream
                    .of(keys.stream().map(ForeignKey::name), table.checks().stream().map(TableDefinition.Check::name),
                            table.indexes().stream().filter(TableDefinition.Index::constraint)
                                    .map(TableDefinition.Index::name))
                    .flatMap(names -> names).filter(name::equalsIgnoreCase).count();
        }
        if (named == 0) {
            throw SqlState.UNDEFINED_OBJECT.failure("constraint \"" + name + "\" does not exist");
        }
        if (deferred && named > found.size()) {
            throw SqlState.WRONG_OBJECT_TYPE.failure("constraint \"" + name + "\" is not deferrable");
        }
        return found;
    }
}
