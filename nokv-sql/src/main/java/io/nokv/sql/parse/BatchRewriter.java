package io.nokv.sql.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlShuttle;

/**
 * The translation of a change with a {@link BatchKey} into a change for many rows of parameters. Each parameter becomes an array, whose elements are
 * a column of one more table. The query gets a last column with the position of each row in these arrays, from 1.
 */
public final class BatchRewriter {
    /** The start of a text that is planned in this way. */
    public static final String PREFIX = "/* nokv: arrays of parameters */";
    private static final String TABLE = "nokv_batch";
    private static final SqlParserPos POS = SqlParserPos.ZERO;

    private final int parameters;

    BatchRewriter(int parameters) {
        this.parameters = parameters;
    }

    SqlNode rewrite(SqlNode query, boolean inserts) {
        SqlNode ofColumns = Objects.requireNonNull(query.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlDynamicParam parameter) {
                return column(parameter.getIndex());
            }
        }));
        List<SqlNode> position = List.of(column(parameters));
        if (inserts) {
            return passing(ofColumns, position);
        }
        SqlSelect found = (SqlSelect) ofColumns;
        found.setFrom(new SqlJoin(POS, Objects.requireNonNull(found.getFrom()), SqlLiteral.createBoolean(false, POS),
                JoinType.COMMA.symbol(POS), table(), JoinConditionType.NONE.symbol(POS), null));
        found.setSelectList(new SqlNodeList(concat(found.getSelectList(), position), POS));
        return found;
    }

    /** Replaces the VALUES at the bottom of an insert's query by the table, and passes its columns up. The result has the {@code added} columns. */
    private SqlNode passing(SqlNode query, List<SqlNode> added) {
        if (query instanceof SqlJoin join) {
            join.setLeft(passing(join.getLeft(), added));
            return join;
        }
        if (query instanceof SqlSelect select) {
            select.setFrom(passing(Objects.requireNonNull(select.getFrom()), columns()));
            select.setSelectList(new SqlNodeList(concat(select.getSelectList(), added), POS));
            return select;
        }
        SqlCall call = (SqlCall) query;
        if (call.getKind() == SqlKind.VALUES) {
            return ChangeRewriter.select(POS, concat(call.<SqlCall>operand(0).getOperandList(), added), table(), null);
        }
        List<SqlNode> aliased = concat(call.getOperandList(), columns());
        aliased.set(0, passing(call.operand(0), added));
        return SqlStdOperatorTable.AS.createCall(POS, aliased);
    }

    private SqlNode table() {
        SqlNode rows = SqlStdOperatorTable.UNNEST_WITH_ORDINALITY.createCall(POS,
                IntStream.range(0, parameters).mapToObj(index -> new SqlDynamicParam(index, POS)).toList());
        return SqlStdOperatorTable.AS.createCall(POS, concat(List.of(rows, new SqlIdentifier(TABLE, POS)), columns()));
    }

    /** Returns a column for each parameter, and the position. */
    private List<SqlNode> columns() {
        return IntStream.rangeClosed(0, parameters).mapToObj(BatchRewriter::column).toList();
    }

    private static SqlNode column(int index) {
        return new SqlIdentifier(TABLE + "_" + index, POS);
    }

    private static List<SqlNode> concat(List<SqlNode> first, List<SqlNode> second) {
        List<SqlNode> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
