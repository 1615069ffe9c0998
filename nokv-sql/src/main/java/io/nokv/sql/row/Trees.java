package io.nokv.sql.row;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlUnresolvedFunction;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlShuttle;

/** Factories for the nodes that the rewriting of rows, arrays and sets creates. */
public final class Trees {
    private Trees() {}

    /** Returns a call that the validator resolves by name. */
    public static SqlCall call(String name, SqlParserPos position, List<? extends SqlNode> arguments) {
        return new SqlUnresolvedFunction(new SqlIdentifier(name, position.withQuoting(false)), null, null, null, null,
                SqlFunctionCategory.USER_DEFINED_FUNCTION).createCall(position, arguments.toArray(SqlNode[]::new));
    }

    /** Returns the lower-case name of a call's operator, or an empty string for any other node. */
    public static String name(SqlNode node) {
        return node instanceof SqlCall call ? call.getOperator().getName().toLowerCase(Locale.ROOT) : "";
    }

    /** Joins terms with an associative operator, in a tree of logarithmic depth. */
    public static SqlNode join(SqlOperator operator, SqlParserPos position, List<? extends SqlNode> terms) {
        int middle = terms.size() / 2;
        return middle == 0
                ? terms.getFirst()
                : operator.createCall(position, join(operator, position, terms.subList(0, middle)),
                        join(operator, position, terms.subList(middle, terms.size())));
    }

    /** Returns a deep copy. The validator stores types and scopes by node, so a node must not occur twice in a tree. */
    public static SqlNode copy(SqlNode node) {
        return Objects.requireNonNull(node.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlCall call) {
                CallCopyingArgHandler operands = new CallCopyingArgHandler(call, true);
                call.getOperator().acceptCall(this, call, false, operands);
                return operands.result();
            }

            @Override
            public SqlNode visit(SqlNodeList list) {
                return new SqlNodeList(list.stream().map(each -> each == null ? null : each.accept(this)).toList(),
                        list.getParserPosition());
            }

            @Override
            public SqlNode visit(SqlIdentifier name) {
                return SqlNode.clone(name);
            }

            @Override
            public SqlNode visit(SqlLiteral literal) {
                return SqlNode.clone(literal);
            }

            @Override
            public SqlNode visit(SqlDynamicParam parameter) {
                return SqlNode.clone(parameter);
            }
        }));
    }
}
