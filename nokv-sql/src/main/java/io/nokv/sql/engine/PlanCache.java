package io.nokv.sql.engine;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.plan.SqlPlanner;
import io.nokv.sql.type.Dialect;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Plans by text, declared parameter types, dialect and catalog version, 64 MiB at most. Plans depend on nothing else of a session. Thread-safe. */
final class PlanCache {
    private static final long MAX_WEIGHT_BYTES = 64L << 20;
    /** What the operators of a plan weigh, roughly. */
    private static final int PLAN_BYTES = 8192;

    private record Key(String sql, List<Column.Type> declared, Dialect dialect, int catalogVersion) {}

    private final Function<Dialect, SqlPlanner> newPlanner;
    private final Map<Dialect, SqlPlanner> planners = new ConcurrentHashMap<>();
    private final Cache<Key, PlannedStatement> plans = Caffeine.newBuilder().executor(Runnable::run)
            .maximumWeight(MAX_WEIGHT_BYTES)
            .weigher((Key key, PlannedStatement plan) -> PLAN_BYTES + 4 * key.sql.length()).build();

    PlanCache(Function<Dialect, SqlPlanner> newPlanner) {
        this.newPlanner = newPlanner;
        planner(Dialect.NOKV);
    }

    private SqlPlanner planner(Dialect dialect) {
        return planners.computeIfAbsent(dialect, newPlanner);
    }

    /** Parses the statement unless it has a cached plan. */
    void checkSyntax(String sql, BooleanSupplier cancelled) {
        if (plans.getIfPresent(new Key(sql, List.of(), Dialect.NOKV, Catalog.VERSION)) == null) {
            planner(Dialect.NOKV).checkSyntax(sql, cancelled);
        }
    }

    /** Plans on a miss, without holding anything: two sessions may plan the same text once each. */
    PlannedStatement get(String sql, List<Column.Type> declared, Dialect dialect, BooleanSupplier cancelled) {
        Key key = new Key(sql, declared, dialect, Catalog.VERSION);
        PlannedStatement plan = plans.getIfPresent(key);
        if (plan == null) {
            plan = planner(dialect).plan(sql, declared, cancelled);
            plans.put(key, plan);
        }
        return plan;
    }
}
