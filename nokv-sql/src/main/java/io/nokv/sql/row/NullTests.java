package io.nokv.sql.row;

import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The functions that count the NULLs among arguments of any types. */
public final class NullTests {
    private NullTests() {}

    /** Returns the replacement of {@code num_nulls} or {@code num_nonnulls} before validation, or null for any other call. */
    public static @Nullable SqlNode counted(SqlCall call) {
        String name = Trees.name(call);
        if ((!name.equals("num_nulls") && !name.equals("num_nonnulls")) || call.operandCount() == 0) {
            return null;
        }
        SqlParserPos at = call.getParserPosition();
        SqlOperator test = name.equals("num_nulls") ? SqlStdOperatorTable.IS_NULL : SqlStdOperatorTable.IS_NOT_NULL;
        return Trees.join(SqlStdOperatorTable.PLUS, at, call.getOperandList().stream()
                .map(value -> SqlCase.createSwitched(at, null, SqlNodeList.of(test.createCall(at, value)),
                        SqlNodeList.of(SqlLiteral.createExactNumeric("1", at)), SqlLiteral.createExactNumeric("0", at)))
                .toList());
    }
}
