package io.nokv.sql.parse.syntax;

import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUnresolvedFunction;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** Factories for the nodes that several parts of the parser create. */
final class Calls {
    private static final int GROUP_SIZE = 16;

    private Calls() {}

    /** Returns a call that the validator resolves by name. */
    static SqlCall function(String name, SqlParserPos position, SqlNode... arguments) {
        return unresolved(new SqlIdentifier(name, position), SqlFunctionCategory.USER_DEFINED_FUNCTION)
                .createCall(position, arguments);
    }

    static SqlOperator unresolved(SqlIdentifier name, SqlFunctionCategory category) {
        return new SqlUnresolvedFunction(name, null, null, null, null, category);
    }

    static SqlLiteral integer(long value, SqlParserPos position) {
        return SqlLiteral.createExactNumeric(Long.toString(value), position);
    }

    static SqlCall as(SqlNode node, SqlIdentifier alias) {
        return SqlStdOperatorTable.AS.createCall(alias.getParserPosition().withQuoting(false), node, alias);
    }

    static SqlSelect select(SqlParserPos position, List<SqlNode> items, @Nullable SqlNode from) {
        return new SqlSelect(position, null, new SqlNodeList(items, position), from, null, null, null, null, null, null,
                null, null, null);
    }

    /** Joins terms with an associative operator. Long chains are grouped, so that the depth of the tree is logarithmic. */
    static SqlNode chain(SqlOperator operator, List<SqlNode> terms) {
        if (terms.size() > GROUP_SIZE) {
            List<SqlNode> groups = new ArrayList<>();
            for (int from = 0; from < terms.size(); from += GROUP_SIZE) {
                groups.add(chain(operator, terms.subList(from, Math.min(terms.size(), from + GROUP_SIZE))));
            }
            return chain(operator, groups);
        }
        SqlNode joined = terms.getFirst();
        for (SqlNode term : terms.subList(1, terms.size())) {
            joined = operator.createCall(term.getParserPosition().withQuoting(false), joined, term);
        }
        return joined;
    }

    /** Removes {@code pg_catalog.} from the name of a function, type or collation. */
    static SqlIdentifier unqualified(SqlIdentifier name) {
        return name.names.size() == 2 && name.names.getFirst().equals("pg_catalog") ? name.getComponent(1) : name;
    }

    /** Returns {@code row_number() OVER ()}. */
    static SqlNode rowNumber(SqlParserPos position) {
        SqlWindow window = SqlWindow.create(null, null, SqlNodeList.EMPTY, SqlNodeList.EMPTY,
                SqlLiteral.createBoolean(false, position), null, null, null, SqlWindow.createExcludeNoOthers(position),
                position);
        return SqlStdOperatorTable.OVER.createCall(position, function("row_number", position), window);
    }
}
