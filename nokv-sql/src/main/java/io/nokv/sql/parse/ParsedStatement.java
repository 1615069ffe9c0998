package io.nokv.sql.parse;

import java.util.BitSet;
import java.util.List;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.jspecify.annotations.Nullable;

/** A statement as the parser returns it. */
public sealed interface ParsedStatement
        permits ParsedStatement.RestatedSetting, ParsedStatement.Planned,
        SessionCommand, UserStatement,
        IndexStatement, RelationStatement {
    /**
     * A query or a change, which needs a plan. Validation modifies the trees, so they can be planned only once.
     *
     * @param returning the list of RETURNING, as a SELECT without FROM
     * @param explain null unless the statement is under EXPLAIN
     * @param parameters the indexes of the parameters that occur, from 0
     * @param changesInWith the items of the statement's WITH clause that are changes
     */
    record Planned(SqlNode tree, @Nullable SqlSelect returning, @Nullable ExplainOptions explain, BitSet parameters,
            ChangeClauses clauses, List<ChangeInWith> changesInWith) implements ParsedStatement {
        /** Creates a query. */
        public Planned(SqlNode tree, @Nullable ExplainOptions explain, BitSet parameters) {
            this(tree, null, explain, parameters, ChangeClauses.NONE, List.of());
        }

        public Planned with(List<ChangeInWith> changes) {
            return new Planned(tree, returning, explain, parameters, clauses, changes);
        }
    }

    /** ALTER SYSTEM SET with the only value of {@code nokv.postgres_mode} or {@code nokv.regex_rules}. */
    record RestatedSetting() implements ParsedStatement {}
}
