package io.nokv.sql.engine;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.nokv.base.memory.ServerMemory;
import io.nokv.base.memory.SharedReservation;
import io.nokv.base.system.WaitFree;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.ColumnResolver;
import io.nokv.sql.parse.SqlGrammar;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.plan.SqlPlanner;
import io.nokv.sql.plan.rewrite.PlanningMemory;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.relation.TableUses;
import io.nokv.sql.shape.Shapes;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.DeclaredTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlIdentifier;
import org.jspecify.annotations.Nullable;

/** Plans by text, declared parameter types, dialect and temporary relations, 64 MiB at most. The stored views and permanent tables of a plan are checked at each use. Thread-safe. */
final class PlanCache {
    private static final long MAX_WEIGHT_BYTES = 64L << 20;
    /** What the operators of a plan weigh, roughly. */
    private static final int PLAN_BYTES = 8192;

    private static final int COLUMN_BYTES = 16;
    /** The cache may take this part of the sessions' memory. */
    private static final int SESSIONS_SHARE = 4;

    /** @param mount empty unless the plan depends on the tables of a mount */
    private record Key(String sql, List<Column.Type> declared, Dialect dialect, TempDefinitions temporary,
            SearchPath path, boolean usesRe2, String mount) {}

    private final Function<Dialect, SqlPlanner> newPlanner;
    private final Map<Dialect, SqlPlanner> planners = new ConcurrentHashMap<>();
    private final ServerMemory memory;
    private final Cache<Key, Prepared> plans;
    private final Shapes shapes = new Shapes();
    private final LongAdder created = new LongAdder();

    PlanCache(Function<Dialect, SqlPlanner> newPlanner, ServerMemory memory) {
        this.newPlanner = newPlanner;
        this.memory = memory;
        this.plans = Caffeine.newBuilder().executor(Runnable::run)
                .maximumWeight(Math.min(MAX_WEIGHT_BYTES, memory.sessions().limitBytes() / SESSIONS_SHARE))
                .weigher((Key _, Prepared plan) -> Math.clamp(plan.memory().bytes(), 0, Integer.MAX_VALUE))
                .removalListener((Key _, Prepared plan, RemovalCause _) -> plan.memory().release()).build();
        planner(Dialect.POSTGRESQL);
    }

    Shapes shapes() {
        return shapes;
    }

    /** Returns the number of times that a statement was not in the cache, and was planned. */
    long createdPlans() {
        return created.sum();
    }

    private SqlPlanner planner(Dialect dialect) {
        return planners.computeIfAbsent(dialect, newPlanner);
    }

    /** Parses the statement unless it has a cached plan. */
    void checkSyntax(String sql, BooleanSupplier cancelled) {
        if (plans.getIfPresent(
                new Key(sql, List.of(), Dialect.POSTGRESQL, TempDefinitions.NONE, SearchPath.PUBLIC_FIRST, false,
                        "")) == null) {
            try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
                planner(Dialect.POSTGRESQL).checkSyntax(sql, cancelled, planning);
            }
        }
    }

    /** Returns a cached plan over the tables of a mount, or null. Its definitions may be outdated. */
    @Nullable
    Prepared find(String sql, List<Column.Type> declared, Dialect dialect, TempDefinitions temporary,
            StoredRelations stored) {
        return plans.getIfPresent(new Key(sql, declared, dialect, temporary, stored.searchPath(), stored.usesRe2(),
                stored.mount()));
    }

    /** Plans on a miss, without holding anything: two sessions may plan the same text once each. */
    Prepared get(String sql, List<Column.Type> declared, Dialect dialect, TempDefinitions temporary,
            StoredRelations stored, BooleanSupplier cancelled) {
        Key shared = new Key(sql, declared, dialect, temporary, stored.searchPath(), stored.usesRe2(), "");
        Prepared plan = plans.getIfPresent(shared);
        if (plan != null && plan.hasCurrentViews(stored)) {
            return plan;
        }
        Key ofMount = new Key(sql, declared, dialect, temporary, stored.searchPath(), stored.usesRe2(),
                stored.mount());
        plan = plans.getIfPresent(ofMount);
        if (plan != null && plan.hasCurrentViews(stored) && plan.tables().areCurrent(stored)) {
            return plan;
        }
        WaitFree.requireWaitingThread();
        created.increment();
        StatementRelations relations = new StatementRelations(temporary, stored);
        try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
            PlannedStatement planned = planner(dialect).plan(sql, declared, relations, cancelled, planning);
            TableUses tables = uses(planned, relations);
            plan = new Prepared(planned, declared, dialect, stored.searchPath(), temporary, relations.usedViews(),
                    relations.absentViews(), relations.acceptedNames(), relations.setsSequence(),
                    tables, relations.versionParameters(), relations.parameterUses(),
                    relations.comparedValues(),
                    new SharedReservation(memory.sessions(),
                            planning.planBytes() + weight(shared, relations.usedViews()) + tables.bytes()),
                    new AtomicBoolean(), new AtomicInteger());
        }
        if (plan.memory().tryRetain()) {
            plans.put(plan.tables().isEmpty() ? shared : ofMount, plan);
        }
        return plan;
    }

    /** Plans the query of a view without the cache, and returns its columns. */
    List<Column> columns(String query, Dialect dialect, StatementRelations relations, BooleanSupplier cancelled) {
        try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
            return planner(dialect).plan(query, List.of(), relations, cancelled, planning).columns();
        }
    }

    /** Plans a query without the cache, and returns {@link StatementRelations#constantsOf} it. */
    Map<Integer, RelDataType> constants(String query, Dialect dialect, StatementRelations relations,
            BooleanSupplier cancelled) {
        try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
            planner(dialect).plan(query, List.of(), relations, cancelled, planning);
            return relations.constantsOf(StoredText.ofQuery(query));
        }
    }

    /** Returns a query whose GROUP BY clauses also name the columns that they imply by a primary key. */
    String withImpliedKeys(String query, Dialect dialect, StatementRelations relations, BooleanSupplier cancelled) {
        StoredText text = StoredText.ofQuery(query);
        if (!text.hasGroupBy()) {
            return query;
        }
        List<SqlIdentifier> keys = new ArrayList<>();
        relations.reportQueriesTo((validator, _) -> keys.addAll(SqlGrammar.impliedKeys(validator)));
        try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
            planner(dialect).plan(query, List.of(), relations, cancelled, planning);
        }
        return text.withGroupKeys(keys);
    }

    /** Plans a query without the cache, and returns it with its {@linkplain ColumnResolver#contested contested names} qualified. */
    String withQualifiedNames(String query, Dialect dialect, StatementRelations relations, BooleanSupplier cancelled) {
        try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
            planner(dialect).plan(query, List.of(), relations, cancelled, planning);
        }
        return StoredText.ofQuery(query).withTables(relations.contestedNames());
    }

    /** Plans a query again without the cache, and returns its {@link DeclaredTypes}. */
    List<String> declaredTypes(Prepared query, StatementRelations relations, BooleanSupplier cancelled) {
        List<List<String>> types = new ArrayList<>();
        relations.reportQueriesTo((validator, tree) -> types.add(DeclaredTypes.of(validator, tree)));
        try (PlanningMemory planning = new PlanningMemory(memory.rows())) {
            planner(query.dialect()).plan(query.sql(), query.declared(), relations, cancelled, planning);
            return types.getLast();
        }
    }

    private static TableUses uses(PlannedStatement plan, StatementRelations relations) {
        TableUses uses = new TableUses(relations.usedTables());
        for (ChangePart part : plan.parts()) {
            Change change = part.change();
            if (change != null && change.definition() != null && !change.definition().isTemporary()) {
                uses = uses.with(change, part.returning() != null);
            }
        }
        return uses;
    }

    private static long weight(Key key, Map<String, ViewDefinition> views) {
        return PLAN_BYTES + 4L * key.sql.length()
                + views.values().stream().mapToLong(view -> 4L * view.query().length()).sum()
                + key.temporary.tables().values().stream().mapToInt(table -> COLUMN_BYTES * table.columns().size())
                        .sum();
    }

    /** Drops all plans, and so releases their memory. */
    void clear() {
        plans.invalidateAll();
    }
}
