package io.nokv.sql.parse;

import java.util.List;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/**
 * The clauses of a change that Calcite's nodes cannot hold.
 *
 * @param from the FROM of an UPDATE, or the USING of a DELETE or a MERGE
 * @param whens the WHEN clauses of a MERGE
 * @param overriding null unless an INSERT has this clause
 */
public record ChangeClauses(@Nullable SqlNode from, @Nullable OnConflict onConflict, List<When> whens,
        @Nullable Overriding overriding) {
    public static final ChangeClauses NONE = new ChangeClauses(null, null, List.of(), null);

    /** The values of identity columns that an INSERT overrides. */
    public enum Overriding {
        SYSTEM, USER
    }

    /**
     * ON CONFLICT.
     *
     * @param key the columns of the conflict target; empty if it has none
     * @param predicate the WHERE of the conflict target, which selects partial indexes
     * @param constraint the name after ON CONSTRAINT
     * @param columns the columns that DO UPDATE sets; empty for DO NOTHING
     */
    public record OnConflict(SqlParserPos position, List<String> key, @Nullable SqlNode predicate,
            @Nullable String constraint, SqlNodeList columns, SqlNodeList values, @Nullable SqlNode where) {}

    /** The rows of the join that a WHEN clause applies to. */
    public enum Match {
        MATCHED, NOT_MATCHED_BY_TARGET, NOT_MATCHED_BY_SOURCE
    }

    /**
     * A WHEN clause of MERGE.
     *
     * @param verb null for DO NOTHING
     * @param columns the columns that are set; null for an INSERT without a column list
     */
    public record When(Match match, @Nullable SqlNode condition, Change.@Nullable Verb verb,
            @Nullable SqlNodeList columns, SqlNodeList values) {}
}
