package io.nokv.sql.parse;

import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlWithItem;

/**
 * The two meanings of {@code VALUES (ROW(1, 2))}. As in PostgreSQL, it has one column of type {@code record}. Where the statement needs several columns,
 * the fields are the columns, as in earlier releases.
 */
public final class WrappedRows {
    private WrappedRows() {}

    /** Returns the row constructor that is the only value of a row, or otherwise that row. */
    public static SqlCall unwrapped(SqlCall row) {
        return row.operandCount() == 1 && row.operand(0).getKind() == SqlKind.ROW ? row.operand(0) : row;
    }

    /** Changes the VALUES of a call that names several of its columns, or compares it with a row. */
    static void unwrapIfSeveralColumns(SqlCall call) {
        if (call instanceof SqlWithItem item && item.columnList != null && item.columnList.size() > 1) {
            unwrap(item.query);
        } else if (call.getKind() == SqlKind.AS && call.operandCount() > 3) {
            unwrap(call.operand(0));
        } else if (call.isA(Set.of(SqlKind.IN, SqlKind.NOT_IN, SqlKind.SOME, SqlKind.ALL)) && call.operandCount() == 2
                && call.operand(0).getKind() == SqlKind.ROW) {
            unwrap(call.operand(1));
        }
    }

    private static void unwrap(SqlNode query) {
        if (query instanceof SqlCall values && values.getKind() == SqlKind.VALUES) {
            for (int i = 0; i < values.operandCount(); i++) {
                if (values.operand(i) instanceof SqlCall row && !unwrapped(row).equals(row)) {
                    values.setOperand(i, unwrapped(row));
                }
            }
        } else if (query instanceof SqlCall call
                && (call.isA(SqlKind.SET_QUERY) || call.getKind() == SqlKind.LATERAL)) {
            call.getOperandList().forEach(WrappedRows::unwrap);
        }
    }
}
