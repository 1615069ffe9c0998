package io.nokv.sql.parameter;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.row.Trees;
import io.nokv.sql.typing.GroupsOffset;
import io.nokv.sql.typing.TypedCall;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/**
 * Validates window frames by PostgreSQL's rules. Calcite rejects a frame on a ranking function and a ranking function without an order, and does
 * not know which offsets suit NoKV's types. {@code windows.iq} fails without this class.
 */
final class WindowFrames {
    private static final Set<Column.Type> INTEGERS = Set.of(Column.Type.INTEGER, Column.Type.BIGINT);

    /** The kinds of bounds, in the order of their positions. */
    private enum Kind {
        UNBOUNDED_PRECEDING, PRECEDING, CURRENT_ROW, FOLLOWING, UNBOUNDED_FOLLOWING;

        static Kind of(@Nullable SqlNode bound) {
            if (bound == null || SqlWindow.isCurrentRow(bound)) {
                return CURRENT_ROW;
            }
            if (bound instanceof SqlCall) {
                return bound.getKind() == SqlKind.PRECEDING ? PRECEDING : FOLLOWING;
            }
            return SqlWindow.isUnboundedPreceding(bound) ? UNBOUNDED_PRECEDING : UNBOUNDED_FOLLOWING;
        }

        String sql() {
            return (this == PRECEDING || this == FOLLOWING ? "offset " : "") + name().replace('_', ' ');
        }
    }

    private final ParameterValidator validator;
    private final BiConsumer<SqlDynamicParam, Column.Type> typeParameter;

    /** @param typeParameter assigns a type to a parameter unless it has one */
    WindowFrames(ParameterValidator validator, BiConsumer<SqlDynamicParam, Column.Type> typeParameter) {
        this.validator = validator;
        this.typeParameter = typeParameter;
    }

    /** Runs Calcite's validation while the windows have no frame. */
    private static void withoutFrames(List<SqlWindow> windows, Runnable validation) {
        List<Runnable> restore = new ArrayList<>();
        for (SqlWindow window : windows) {
            SqlNode lower = window.getLowerBound();
            SqlNode upper = window.getUpperBound();
            window.setLowerBound(null);
            window.setUpperBound(null);
            restore.addFirst(() -> {
                window.setLowerBound(lower);
                window.setUpperBound(upper);
            });
        }
        try {
            validation.run();
        } finally {
            restore.forEach(Runnable::run);
        }
    }

    /** Runs Calcite's validation of a function's window while that has an order, and no frame. */
    static void withOrder(SqlWindow window, SqlWindow resolved, Runnable validation) {
        SqlNodeList order = window.getOrderList();
        if (resolved.getOrderList().isEmpty()) {
            window.setOrderList(SqlNodeList.of(SqlLiteral.createBoolean(true, window.getParserPosition())));
        }
        try {
            withoutFrames(List.of(window), validation);
        } finally {
            window.setOrderList(order);
        }
    }

    /** Validates a WINDOW clause. Unlike Calcite, it accepts two windows with the same definition. */
    void validateDeclarations(SqlNodeList clause, SqlValidatorScope scope) {
        List<SqlWindow> windows = clause.stream().map(SqlWindow.class::cast).toList();
        Set<String> names = new HashSet<>();
        for (SqlWindow window : windows) {
            String name = String.valueOf(window.getDeclName());
            if (!names.add(validator.getCatalogReader().nameMatcher().isCaseSensitive()
                    ? name
                    : name.toLowerCase(Locale.ROOT))) {
                throw SqlState.WINDOWING_ERROR.failure("window " + name + " is already defined");
            }
            window.setOrderList((SqlNodeList) validator.expand(window.getOrderList(), scope));
            window.setPartitionList((SqlNodeList) validator.expand(window.getPartitionList(), scope));
        }
        windows.forEach(window -> validate(validator.resolveWindow(window, scope), scope));
        withoutFrames(windows, () -> clause.validate(validator, scope));
    }

    /** Checks the frame of a window whose references are resolved, and types its offsets. */
    void validate(SqlWindow window, SqlValidatorScope scope) {
        if (window.getLowerBound() == null && window.getUpperBound() == null) {
            return;
        }
        Kind start = Kind.of(window.getLowerBound());
        Kind end = Kind.of(window.getUpperBound());
        if (start == Kind.UNBOUNDED_FOLLOWING || end == Kind.UNBOUNDED_PRECEDING || start.compareTo(end) > 0) {
            throw SqlState.WINDOWING_ERROR
                    .failure("a window frame cannot start at " + start.sql() + " and end at " + end.sql());
        }
        for (SqlNode bound : new SqlNode[]{window.getLowerBound(), window.getUpperBound()}) {
            if (bound instanceof SqlCall call) {
                if (window.isRows()) {
                    validateRows(call, scope);
                } else {
                    validateRange(call, window.getOrderList(), scope);
                }
                call.operand(0).validateExpr(validator, scope);
            }
        }
    }

    private void validateRows(SqlCall bound, SqlValidatorScope scope) {
        Column.Type type = typeOffset(bound, Column.Type.BIGINT, scope);
        if (type == Column.Type.DECIMAL || type == Column.Type.DOUBLE) {
            bound.setOperand(0, TypedCall.cast(bound.operand(0), Column.Type.BIGINT));
        } else if (!INTEGERS.contains(type)) {
            throw SqlState.DATATYPE_MISMATCH.failure("the offset of a ROWS frame must be an integer, not " + type);
        }
    }

    private void validateRange(SqlCall bound, SqlNodeList order, SqlValidatorScope scope) {
        boolean groups = Trees.name(bound.operand(0)).equals(GroupsOffset.NAME);
        if (groups && order.isEmpty()) {
            throw SqlState.WINDOWING_ERROR.failure("a GROUPS frame requires an ORDER BY clause");
        }
        if (!groups && order.size() != 1) {
            throw SqlState.WINDOWING_ERROR
                    .failure("RANGE with an offset requires exactly one ORDER BY column, not " + order.size());
        }
        if (hasColumn(bound)) {
            throw SqlState.INVALID_COLUMN_REFERENCE
                    .failure("the offset of a " + (groups ? "GROUPS" : "RANGE") + " frame must not refer to columns");
        }
        if (groups) {
            validator.deriveType(scope, bound.operand(0));
            return;
        }
        Column.Type key = DataTypes.of(validator.deriveType(scope, order.getFirst())).id();
        Column.Type expected = switch (key) {
            case INTEGER, BIGINT -> Column.Type.BIGINT;
            case DECIMAL, DOUBLE -> key;
            case TIMESTAMP, LOCAL_TIMESTAMP, DATE, TIME, INTERVAL -> Column.Type.INTERVAL;
            default -> throw SqlState.NOT_SUPPORTED
                    .failure("RANGE with an offset is not supported for an ORDER BY column of type " + key);
        };
        Column.Type offset = typeOffset(bound, expected, scope);
        boolean widens = (INTEGERS.contains(offset) && expected != Column.Type.INTERVAL)
                || (offset == Column.Type.DECIMAL && expected == Column.Type.DOUBLE);
        if (offset != expected && !widens) {
            throw SqlState.NOT_SUPPORTED.failure("RANGE with an offset of type " + offset + " is not supported for an "
                    + "ORDER BY column of type " + key).withHint("cast the offset to " + expected);
        }
    }

    /** Returns the type of a bound's offset. A parameter or a literal without a type gets {@code expected}. */
    private Column.Type typeOffset(SqlCall bound, Column.Type expected, SqlValidatorScope scope) {
        SqlNode offset = bound.operand(0);
        if (offset instanceof SqlDynamicParam parameter) {
            typeParameter.accept(parameter, expected);
        } else if (TypedCall.isUntypedLiteral(offset)) {
            bound.setOperand(0, TypedCall.cast(offset, expected));
        }
        return DataTypes.of(Objects.requireNonNull(validator.operand(scope, bound.operand(0)).type())).id();
    }

    private static boolean hasColumn(@Nullable SqlNode node) {
        return switch (node) {
            case SqlIdentifier _ -> true;
            case SqlNodeList list -> list.stream().anyMatch(WindowFrames::hasColumn);
            case SqlCall call ->
                !call.isA(SqlKind.QUERY) && call.getOperandList().stream().anyMatch(WindowFrames::hasColumn);
            case null, default -> false;
        };
    }
}
