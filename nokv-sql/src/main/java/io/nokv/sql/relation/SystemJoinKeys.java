package io.nokv.sql.relation;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.SourceColumn;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.parse.RelationResolver;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/** The system columns that USING names. A table becomes a subquery in which they are ordinary columns, so the join merges them like any other. */
final class SystemJoinKeys {
    private final RelationResolver relations;
    private final Set<String> withQueries;

    /** @param withQueries the lower-case names that hide tables */
    SystemJoinKeys(RelationResolver relations, Set<String> withQueries) {
        this.relations = relations;
        this.withQueries = withQueries;
    }

    /** Changes the sides of a join, whose tables must be resolved. */
    void expose(SqlJoin join) {
        if (join.getCondition() instanceof SqlNodeList using) {
            List<String> keys = using.stream().map(name -> lower(name.toString())).toList();
            join.setLeft(exposing(join.getLeft(), missingIn(join.getLeft(), keys)));
            join.setRight(exposing(join.getRight(), missingIn(join.getRight(), keys)));
        }
    }

    private List<String> missingIn(SqlNode side, List<String> keys) {
        return keys.stream().filter(key -> lacksOrdinary(side, key)).toList();
    }

    /** Returns false if that is unknown before validation, as for a subquery. */
    private boolean lacksOrdinary(SqlNode item, String column) {
        if (item instanceof SqlJoin join) {
            return lacksOrdinary(join.getLeft(), column) && lacksOrdinary(join.getRight(), column);
        }
        SqlIdentifier name = tableName(item);
        NamespaceTable table = builtIn(name);
        return table != null
                ? TableColumn.ordinary(table.columns()).stream().noneMatch(each -> each.name().equals(column))
                : name != null && !name.isSimple() && !hasBuiltInSchema(name) && !relations.hasColumn(name, column);
    }

    private SqlNode exposing(SqlNode item, List<String> keys) {
        if (item instanceof SqlJoin join) {
            join.setLeft(exposing(join.getLeft(), keys));
            join.setRight(exposing(join.getRight(), keys));
            return join;
        }
        NamespaceTable table = builtIn(tableName(item));
        if (table == null || keys.stream().noneMatch(key -> hasSystem(table, key))) {
            return item;
        }
        SqlParserPos at = item.getParserPosition().withQuoting(false);
        String alias = item.getKind() == SqlKind.AS ? SqlValidatorUtil.alias(item, 0) : table.tableName();
        List<SqlNode> columns = new ArrayList<>(List.of(SqlIdentifier.star(at)));
        Stream.concat(keys.stream().filter(key -> hasSystem(table, key)),
                table.columns().stream().filter(TableColumn::isSystem).map(TableColumn::fieldName))
                .forEach(column -> columns.add(new SqlIdentifier(List.of(alias, column), at)));
        return SqlStdOperatorTable.AS.createCall(at, TableSamples.select(columns, item, null),
                new SqlIdentifier(alias, at));
    }

    private static boolean hasSystem(NamespaceTable table, String column) {
        return (table == NamespaceTable.FILES && SourceColumn.isLookedUp(column))
                || table.columns().stream().anyMatch(each -> each.isSystem() && each.name().equals(column));
    }

    private @Nullable SqlIdentifier tableName(SqlNode item) {
        return switch (item) {
            case SqlIdentifier name -> name.isSimple() && withQueries.contains(lower(name.getSimple())) ? null : name;
            case SqlSnapshot historical -> tableName(historical.getTableRef());
            case SqlCall as when as.getKind() == SqlKind.AS && as.operandCount() == 2 -> tableName(as.operand(0));
            default -> null;
        };
    }

    private static boolean hasBuiltInSchema(SqlIdentifier name) {
        return Set.of(Catalog.SCHEMA, Catalog.ALL_MOUNTS).stream()
                .anyMatch(name.names.get(name.names.size() - 2)::equalsIgnoreCase);
    }

    private static @Nullable NamespaceTable builtIn(@Nullable SqlIdentifier name) {
        return name == null || !(name.isSimple() || hasBuiltInSchema(name))
                ? null
                : Stream.of(NamespaceTable.values())
                        .filter(table -> table.tableName().equalsIgnoreCase(name.names.getLast())).findFirst()
                        .orElse(null);
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
