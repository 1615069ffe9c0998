package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/** The resolution of names in the NOT MATCHED clauses of a MERGE, which see only one side of its join. */
final class MergeColumns {
    private MergeColumns() {}

    /** A column that must belong to the target, or must not. */
    private static final class OneSided extends SqlIdentifier {
        private final String target;
        private final boolean ofTarget;

        OneSided(List<String> names, SqlParserPos position, String target, boolean ofTarget) {
            super(names, position);
            this.target = target;
            this.ofTarget = ofTarget;
        }

        @Override
        public SqlNode clone(SqlParserPos position) {
            return new OneSided(names, position, target, ofTarget);
        }
    }

    /** Marks the columns of an expression, except those in subqueries. */
    static SqlNode restrict(SqlNode expression, String target, boolean ofTarget) {
        return Objects.requireNonNull(expression.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlIdentifier name) {
                return name.isStar() || BareNames.isKeyword(name)
                        ? name
                        : new OneSided(name.names, name.getParserPosition(), target, ofTarget);
            }

            @Override
            public @Nullable SqlNode visit(SqlCall call) {
                return call.isA(SqlKind.QUERY) ? call : super.visit(call);
            }
        }));
    }

    /** Qualifies the marked columns in a select list. Requires that FROM is validated. */
    static void qualify(SqlSelect select, SqlValidatorImpl validator) {
        if (select.getFrom() instanceof SqlJoin && validator.getWhereScope(select) instanceof SelectScope scope) {
            select.getSelectList().accept(new SqlBasicVisitor<@Nullable Void>() {
                @Override
                public @Nullable Void visit(SqlIdentifier name) {
                    if (name instanceof OneSided column) {
                        qualify(column, scope);
                    }
                    return null;
                }

                @Override
                public @Nullable Void visit(SqlCall call) {
                    return call.isA(SqlKind.QUERY) ? null : super.visit(call);
                }
            });
        }
    }

    private static void qualify(OneSided column, SelectScope scope) {

        List<String> visible = new ArrayList<>();
        boolean hidden = false;
        for (SqlValidatorNamespace child : scope.getChildren()) {
            String table = SqlValidatorUtil.alias(Objects.requireNonNull(child.getEnclosingNode()), 0);
            boolean matches = column.isSimple()
                    ? child.getRowType().getField(column.getSimple(), false, false) != null
                    : table.equalsIgnoreCase(column.names.get(column.names.size() - 2));
            if (matches && table.equalsIgnoreCase(column.target) == column.ofTarget) {
                visible.add(table);
            } else {
                hidden |= matches;
            }
        }
        if (hidden && visible.isEmpty()) {
            throw (column.isSimple() ? SqlState.UNDEFINED_COLUMN : SqlState.UNDEFINED_TABLE)
                    .failure("column \"" + column
                            + "\" cannot be used here, because the clause applies to rows that have no "
                            + (column.ofTarget ? "source" : "target") + " row", column);
        }
        if (hidden && visible.size() == 1 && column.isSimple()) {
            column.setNames(List.of(visible.getFirst(), column.getSimple()), null);
        }
    }
}
