package io.nokv.sql.engine;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The planner as one session sees it, with its dialect, its temporary relations and the views that its user may read. */
final class SessionPlans {
    private final NokvSqlEngine engine;
    private final TempTables temporary;
    private final Function<String, @Nullable ViewDefinition> stored;
    private final BooleanSupplier cancelled;
    private final Supplier<Dialect> dialect;

    SessionPlans(NokvSqlEngine engine, TempTables temporary, Function<String, @Nullable ViewDefinition> stored,
            Supplier<Dialect> dialect, BooleanSupplier cancelled) {
        this.engine = engine;
        this.temporary = temporary;
        this.stored = stored;
        this.dialect = dialect;
        this.cancelled = cancelled;
    }

    boolean hasStoredView(String name) {
        try {
            return stored.apply(name) != null;
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
    }

    Prepared prepare(String sql, List<Column.Type> declared) {
        return prepare(sql, declared, dialect.get());
    }

    /** Plans a statement again with other declared types, in its own dialect. */
    Prepared retype(Prepared prepared, List<Column.Type> declared) {
        return prepare(prepared.sql(), declared, prepared.dialect());
    }

    private Prepared prepare(String sql, List<Column.Type> declared, Dialect in) {
        return plan(sql, declared.stream().allMatch(Column.Type.NULL::equals) ? List.of() : List.copyOf(declared), in,
                temporary.current().definitions());
    }

    private Prepared plan(String sql, List<Column.Type> declared, Dialect in, TempDefinitions definitions) {
        try {
            return engine.plan(sql, declared, in, definitions, stored, cancelled);
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Returns the statement, planned again if a relation has been redefined since. Fails with 0A000 if its columns would change. */
    Prepared current(Prepared prepared) {
        TempDefinitions definitions = temporary.current().definitions();
        if (prepared.temporary().equals(definitions) && prepared.hasCurrentViews(stored)) {
            return prepared;
        }
        WaitFree.refuse();
        Prepared again = plan(prepared.sql(), prepared.declared(), prepared.dialect(), definitions);
        if (!signature(again.columns()).equals(signature(prepared.columns()))) {
            throw SqlState.NOT_SUPPORTED
                    .failure("cached plan must not change result type; prepare the statement again");
        }
        if (!again.parameters().equals(prepared.parameters())) {
            // The client converts its values to the types that it was shown.
            again = plan(prepared.sql(), prepared.parameters(), prepared.dialect(), definitions);
        }
        return again;
    }

    private static List<String> signature(List<Column> columns) {
        return columns.stream().map(column -> column.label() + " " + column.type()).toList();
    }

    /**
     * Validates the query of a view, and returns its definition.
     *
     * @param old the view that it replaces, whose columns it must keep
     */
    ViewDefinition defineView(RelationStatement.CreateView view, @Nullable ViewDefinition old) {
        StatementRelations.requireNoEffects(view.query());
        Prepared query = plan(view.query(), List.of(), dialect.get(),
                view.temporary() ? temporary.current().definitions() : TempDefinitions.NONE);
        if (!view.temporary() && query.views().containsKey(view.name())) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure(
                    "view " + view.name() + " would refer to itself; remove the circular reference from its"
                            + " definition");
        }
        List<Column> columns = TempCommands.renamed(query.columns(), view.columns()).stream()
                .map(column -> new Column(column.label(), view.name(), column.type(), 0, 0, true, "")).toList();
        if (old != null && Collections.indexOfSubList(signature(columns), signature(old.columns())) != 0) {
            throw SqlState.INVALID_TABLE_DEFINITION
                    .failure("cannot drop, rename or change the type of a column of view " + view.name()
                            + "; drop the view first");
        }
        return new ViewDefinition(view.name(), columns, view.query());
    }
}
