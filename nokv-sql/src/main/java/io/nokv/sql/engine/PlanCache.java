package io.nokv.sql.engine;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.plan.SqlPlanner;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Plans by text, declared parameter types, dialect and temporary relations, 64 MiB at most. The stored views of a plan are checked at each use. Thread-safe. */
final class PlanCache {
    private static final long MAX_WEIGHT_BYTES = 64L << 20;
    /** What the operators of a plan weigh, roughly. */
    private static final int PLAN_BYTES = 8192;

    private static final int COLUMN_BYTES = 16;

    private record Key(String sql, List<Column.Type> declared, Dialect dialect, TempDefinitions temporary) {}

    private final Function<Dialect, SqlPlanner> newPlanner;
    private final Map<Dialect, SqlPlanner> planners = new ConcurrentHashMap<>();
    private final Cache<Key, Prepared> plans = Caffeine.newBuilder().executor(Runnable::run)
            .maximumWeight(MAX_WEIGHT_BYTES)
            .weigher((Key key, Prepared plan) -> PLAN_BYTES + 4 * key.sql.length()
                    + plan.views().values().stream().mapToInt(view -> 4 * view.query().length()).sum()
                    + key.temporary.tables().values().stream().mapToInt(table -> COLUMN_BYTES * table.columns().size())
                            .sum())
            .build();

    PlanCache(Function<Dialect, SqlPlanner> newPlanner) {
        this.newPlanner = newPlanner;
        planner(Dialect.NOKV);
    }

    private SqlPlanner planner(Dialect dialect) {
        return planners.computeIfAbsent(dialect, newPlanner);
    }

    /** Parses the statement unless it has a cached plan. */
    void checkSyntax(String sql, BooleanSupplier cancelled) {
        if (plans.getIfPresent(new Key(sql, List.of(), Dialect.NOKV, TempDefinitions.NONE)) == null) {
            planner(Dialect.NOKV).checkSyntax(sql, cancelled);
        }
    }

    /** Plans on a miss, without holding anything: two sessions may plan the same text once each. */
    Prepared get(String sql, List<Column.Type> declared, Dialect dialect, TempDefinitions temporary,
            Function<String, ViewDefinition> stored, BooleanSupplier cancelled) {
        Key key = new Key(sql, declared, dialect, temporary);
        Prepared plan = plans.getIfPresent(key);
        if (plan == null || !plan.hasCurrentViews(stored)) {
            StatementRelations relations = new StatementRelations(temporary, stored);
            plan = new Prepared(planner(dialect).plan(sql, declared, relations, cancelled), declared, dialect,
                    temporary,
                    relations.usedViews(), relations.versionParameters());
            plans.put(key, plan);
        }
        return plan;
    }
}
