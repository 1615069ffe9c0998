package io.nokv.sql.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.ListScope;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.jspecify.annotations.Nullable;

/**
 * The name resolution of lateral items in a nested join, which is a join inside the right operand of another one. In PostgreSQL such an item
 * can refer to every earlier item of the FROM clause, whereas Calcite shows it only the items of its own join.
 */
final class NestedLaterals {
    private NestedLaterals() {}

    /** Wraps each such item in {@code LATERAL (SELECT * FROM item)}, because the validator exposes the scope of a lateral item only for a query. */
    static void wrap(SqlSelect select) {
        replaceNested(select.getFrom(), false,
                item -> SqlUtil.stripAs(item).isA(Set.of(SqlKind.LATERAL, SqlKind.UNNEST)) ? wrapped(item) : item);
    }

    /** Makes all earlier items visible to each wrapped item. The FROM clause must not have been validated yet. */
    static void extendScopes(SqlSelect select, SqlValidatorImpl validator) {
        List<SqlSelect> wrappers = new ArrayList<>();
        replaceNested(select.getFrom(), false, item -> {
            if (SqlUtil.stripAs(item) instanceof SqlCall lateral && lateral.getKind() == SqlKind.LATERAL
                    && SqlUtil.stripAs(lateral.operand(0)) instanceof SqlSelect wrapper) {
                wrappers.add(wrapper);
            }
            return item;
        });
        for (SqlSelect wrapper : wrappers) {
            SelectScope all = Objects.requireNonNull(validator.getRawSelectScope(select));
            ListScope visible = (ListScope) Objects.requireNonNull(validator.getRawSelectScope(wrapper)).getParent();
            int position = 0;
            while (!isOrAliases(all.getChildren().get(position).getNode(), wrapper)) {
                position++;
            }
            visible.children.clear();
            visible.children.addAll(all.children.subList(0, position));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isOrAliases(@Nullable SqlNode item, SqlSelect query) {
        return item == query || (item instanceof SqlCall call && call.isA(Set.of(SqlKind.AS, SqlKind.LATERAL))
                && isOrAliases(call.operand(0), query));
    }

    private static void replaceNested(@Nullable SqlNode tables, boolean nested, UnaryOperator<SqlNode> replacement) {
        if (!(tables instanceof SqlJoin join)) {
            return;
        }
        replaceNested(join.getLeft(), nested, replacement);
        replaceNested(join.getRight(), true, replacement);
        if (nested) {
            join.setLeft(replacement.apply(join.getLeft()));
            join.setRight(replacement.apply(join.getRight()));
        }
    }

    private static SqlNode wrapped(SqlNode item) {
        SqlParserPos pos = item.getParserPosition();
        SqlNode query = SqlStdOperatorTable.LATERAL.createCall(pos,
                new SqlSelect(pos, null, SqlNodeList.of(SqlIdentifier.star(pos)), item, null, null, null, null, null,
                        null, null, null, null));
        return item.getKind() == SqlKind.AS
                ? SqlStdOperatorTable.AS.createCall(pos, query, SqlNode.clone(((SqlCall) item).<SqlNode>operand(1)))
                : query;
    }
}
