package io.nokv.sql.parse;

import java.util.List;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/**
 * The clauses of a change that Calcite's nodes cannot hold.
 *
 * @param from the FROM of an UPDATE or the USING of a DELETE
 */
public record ChangeClauses(@Nullable SqlNode from, @Nullable OnConflict onConflict) {
    public static final ChangeClauses NONE = new ChangeClauses(null, null);

    /**
     * ON CONFLICT.
     *
     * @param key the columns of the conflict target; empty if it has none
     * @param constraint the name after ON CONSTRAINT
     * @param columns the columns that DO UPDATE sets; empty for DO NOTHING
     */
    public record OnConflict(SqlParserPos position, List<String> key, @Nullable String constraint, SqlNodeList columns,
            SqlNodeList values, @Nullable SqlNode where) {}
}
