package io.nokv.sql.engine;

import io.nokv.base.memory.SharedReservation;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.parameter.ParameterUses;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.relation.ComparedValues;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.relation.TableUses;
import io.nokv.sql.type.Dialect;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A planned statement, with all that its plan depends on.
 *
 * @param declared the parameter types that the client declared
 * @param temporary the session's temporary relations when it was planned
 * @param views the stored views that it uses
 * @param absentViews the names that would mean a stored view if there were one
 * @param acceptedNames see {@link StoredRelations#accepts}
 * @param setsSequence whether it calls setval
 * @param tables the permanent tables that it uses
 * @param versions the indexes of the parameters that are versions
 * @param memory the size of the plan, which is reserved while the cache or a session keeps it
 * @param wasLong whether an execution has exceeded the limits of a {@link LoopAttempt}
  * @param uncheckedRuns the executions since the last {@link SpeculativeAttempt} whose reads could be checked
 */
record Prepared(PlannedStatement plan, List<Column.Type> declared, Dialect dialect, SearchPath path,
        TempDefinitions temporary,
        Map<String, ViewDefinition> views, Set<String> absentViews, Map<String, Boolean> acceptedNames,
        boolean setsSequence, TableUses tables, BitSet versions, ParameterUses uses,
        ComparedValues comparedValues,
        SharedReservation memory, AtomicBoolean wasLong, AtomicInteger uncheckedRuns) implements PreparedSql {
    @Override
    public List<Column.Type> parameters() {
        return plan.parameters();
    }

    @Override
    public List<Column.Type> describedParameters() {
        List<Column.Type> types = parameters();
        return versions.isEmpty()
                ? types
                : IntStream.range(0, types.size()).mapToObj(
                        i -> versions.get(i) && types.get(i) == Column.Type.VARCHAR ? Column.Type.BIGINT : types.get(i))
                        .toList();
    }

    @Override
    public String sql() {
        return plan.sql();
    }

    @Override
    public boolean isDataStatement() {
        return true;
    }

    @Override
    public Kind kind() {
        return plan.changes() ? Kind.CHANGE : Kind.QUERY;
    }

    @Override
    public boolean isBrief() {
        return plan.brief() && !plan.locks() && !dependsOnViews() && !tables.isHistorical() && !isSessionLocal();
    }

    @Override
    public boolean mayBeBrief() {
        return plan.cheap() && plan.readsOnlyTables() && isRepeatable() && !dependsOnViews() && !tables.isHistorical()
                && !wasLong.get();
    }

    @Override
    public boolean isRepeatable() {
        return !plan.changes() && !plan.locks() && !plan.isVolatile();
    }

    @Override
    public boolean isSessionLocal() {
        return plan.changes() && !plan.claims() && !plan.hasPart(ChangePart::changesNamespace);
    }

    @Override
    public boolean locksRows() {
        return plan.locks();
    }

    @Override
    public boolean startsShort(boolean holdsRowLocks) {
        return plan.cheap() && (plan.locks() || (holdsRowLocks && plan.changes())) && !dependsOnViews()
                && !isSessionLocal();
    }

    @Override
    public List<Column> columns() {
        return plan.columns();
    }

    /** Returns whether the stored views that the plan uses are unchanged and still readable. */
    boolean hasCurrentViews(StoredRelations stored) {
        return !dependsOnViews() || (views.values().stream().allMatch(view -> view.equals(stored.view(view.name())))
                && absentViews.stream().allMatch(name -> stored.view(name) == null)
                && acceptedNames.entrySet().stream()
                        .allMatch(name -> stored.accepts(name.getKey()) == name.getValue()));
    }

    private boolean dependsOnViews() {
        return !views.isEmpty() || !absentViews.isEmpty() || !acceptedNames.isEmpty();
    }
}
