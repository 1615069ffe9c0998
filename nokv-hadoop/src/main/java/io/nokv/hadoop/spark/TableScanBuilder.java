package io.nokv.hadoop.spark;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownLimit;
import org.apache.spark.sql.connector.read.SupportsPushDownRequiredColumns;
import org.apache.spark.sql.connector.read.SupportsPushDownV2Filters;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** The columns, predicates and limit that Spark pushes into one read. */
final class TableScanBuilder
        implements
            SupportsPushDownV2Filters,
            SupportsPushDownRequiredColumns,
            SupportsPushDownLimit {
    /** A character takes up to three bytes, and the server accepts a statement of 1 MiB. */
    private static final int MAX_CONDITION_CHARACTERS = 100_000;

    private final NokvTable table;
    private final int partitions;
    private final boolean pushesPredicates;
    private final List<Predicate> pushed = new ArrayList<>();
    private final StringBuilder conditions = new StringBuilder();
    private List<SqlColumn> columns;
    private long limit = Long.MAX_VALUE;
    private @Nullable Boolean isPostgresMode;

    TableScanBuilder(NokvTable table, int partitions, boolean pushesPredicates) {
        this.table = table;
        this.partitions = partitions;
        this.pushesPredicates = pushesPredicates;
        this.columns = table.described();
    }

    @Override
    public Predicate[] pushPredicates(Predicate[] predicates) {
        // In NoKV's SQL, a condition on the mount of a built-in table selects other mounts instead of filtering rows.
        PredicateSql translation = new PredicateSql(
                table.allColumns().stream()
                        .filter(column -> !(table.table().isBuiltIn() && column.name().equals("mount"))).toList(),
                this::isPostgresMode);
        List<Predicate> left = new ArrayList<>();
        for (Predicate predicate : predicates) {
            String sql = pushesPredicates ? translation.of(predicate) : null;
            if (sql == null || conditions.length() + sql.length() > MAX_CONDITION_CHARACTERS) {
                left.add(predicate);
            } else {
                pushed.add(predicate);
                conditions.append(" AND ").append(sql);
            }
        }
        return left.toArray(Predicate[]::new);
    }

    private boolean isPostgresMode() {
        try {
            if (isPostgresMode == null) {
                isPostgresMode = table.options().servers().call(table.table().mount(),
                        connection -> Sql.values(connection, "SHOW nokv.postgres_mode").contains("on"));
            }
            return isPostgresMode;
        } catch (SQLException e) {
            throw Sql.failure("read table " + table, e);
        }
    }

    @Override
    public Predicate[] pushedPredicates() {
        return pushed.toArray(Predicate[]::new);
    }

    @Override
    public void pruneColumns(StructType required) {
        Set<String> names = Set.of(required.fieldNames());
        columns = table.allColumns().stream().filter(column -> names.contains(column.name())).toList();
    }

    /** Limits each partition. Spark still limits their union. */
    @Override
    public boolean pushLimit(int rows) {
        limit = rows;
        return true;
    }

    @Override
    public Scan build() {
        String subtree = table.table().name().equalsIgnoreCase("files")
                ? pushed.stream().map(PredicateSql::subtree).max(Comparator.comparingInt(String::length)).orElse("")
                : "";
        return new TableScan(table, table.versions().current(),
                new TableScan.Request(columns, conditions.toString(), subtree, limit, partitions));
    }
}
