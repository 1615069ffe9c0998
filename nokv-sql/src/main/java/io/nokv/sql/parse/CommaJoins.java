package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * The rotation of {@code a, (b JOIN c)} to {@code (a, b) JOIN c} where the rows are the same. The planner prefers left-deep joins, and
 * statements for release 0.2.0 may name {@code a} in the condition.
 */
final class CommaJoins {
    private CommaJoins() {}

    /** Returns the call itself unless it is a comma with a join on its right that can be rotated. */
    static SqlCall flattened(SqlCall call) {
        if (!(call instanceof SqlJoin comma) || comma.getJoinType() != JoinType.COMMA
                || !(comma.getRight() instanceof SqlJoin join)) {
            return call;
        }
        Set<String> earlier = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        addTables(comma.getLeft(), earlier);
        if (!canRotate(join) && !dependsOn(join, earlier)) {
            return call;
        }
        SqlJoin first = join;
        while (first.getLeft() instanceof SqlJoin left) {
            first = left;
        }
        comma.setRight(first.getLeft());
        first.setLeft(comma);
        return join;
    }

    private static boolean canRotate(SqlJoin join) {
        return !join.getJoinType().generatesNullsOnLeft() && !join.isNatural()
                && join.getConditionType() != JoinConditionType.USING
                && (!(join.getLeft() instanceof SqlJoin left) || canRotate(left));
    }

    private static void addTables(SqlNode from, Set<String> names) {
        if (from instanceof SqlJoin join) {
            addTables(join.getLeft(), names);
            addTables(join.getRight(), names);
        } else {
            names.add(Objects.requireNonNullElse(SqlValidatorUtil.alias(from), ""));
        }
    }

    /** Returns whether a join needs a table before the comma, which PostgreSQL rejects. */
    private static boolean dependsOn(SqlJoin join, Set<String> tables) {
        boolean[] found = {join.getLeft() instanceof SqlJoin left && dependsOn(left, tables)};
        if (join.getCondition() instanceof SqlNodeList columns) {
            return found[0] || lacksColumn(join.getLeft(), columns);
        }
        if (join.getCondition() != null) {
            join.getCondition().accept(new SqlShuttle() {
                @Override
                public SqlNode visit(SqlIdentifier name) {
                    found[0] |= name.names.size() == 2 && tables.contains(name.names.getFirst());
                    return name;
                }

                @Override
                public @Nullable SqlNode visit(SqlCall call) {
                    return call.isA(SqlKind.QUERY) ? call : super.visit(call);
                }
            });
        }
        return found[0];
    }

    /** Returns whether a FROM item is a table of the namespace without one of the columns. */
    private static boolean lacksColumn(SqlNode item, SqlNodeList columns) {
        return SqlUtil.stripAs(item) instanceof SqlIdentifier name
                && (name.isSimple() || Catalog.has(name.names.getFirst(), name.names.getLast()))
                && Stream.of(NamespaceTable.values())
                        .anyMatch(table -> table.tableName().equalsIgnoreCase(name.names.getLast())
                                && columns.stream()
                                        .anyMatch(column -> table
                                                .column(column.toString().toLowerCase(Locale.ROOT)) < 0));
    }
}
