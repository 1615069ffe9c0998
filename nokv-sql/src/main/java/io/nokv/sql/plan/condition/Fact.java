package io.nokv.sql.plan.condition;

import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Like;
import java.util.List;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** One thing that a condition says about the rows of a table. A condition can have several facts, or none. */
public sealed interface Fact permits Restriction, Fact.TextPattern, Fact.Glob, Fact.RowBound, Fact.Disjunction,
        Fact.Containment, Fact.ValueTest, Fact.RealPath {
    RexNode condition();

    /**
     * A column, or one member of the column {@code xattrs}.
     *
     * @param attribute the name in {@code xattrs ->> name}; null for the column itself
     */
    record Subject(int column, @Nullable RexNode attribute) {}

    /** The condition is a case-sensitive LIKE or NOT LIKE of a column and a constant pattern. */
    record TextPattern(RexNode condition, int column, Like like, boolean negated) implements Fact {}

    /** The condition is {@code path_matches(column, pattern)}. */
    record Glob(RexNode condition, int column, Expr pattern) implements Fact {}

    /**
     * The condition is a row comparison that bounds some columns, inclusively at least.
     *
     * @param values one for each column
     */
    record RowBound(RexNode condition, boolean lower, List<Integer> columns, List<Expr> values) implements Fact {
        /** Returns the values of the leading columns that are also the leading columns of a key. */
        List<Expr> valuesOf(List<Integer> key) {
            int count = 0;
            while (count < Math.min(key.size(), columns.size()) && key.get(count).equals(columns.get(count))) {
                count++;
            }
            return values.subList(0, count);
        }
    }

    /** The condition holds only if the system column {@code source_path} of {@code files} is in a range. */
    record RealPath(RexNode condition, ColumnRange range) implements Fact {}

    /** The condition is an OR. */
    record Disjunction(RexNode condition, List<TableConditions> branches) implements Fact {}

    /** The condition is {@code xattrs @> object}. */
    record Containment(RexNode condition, Expr object) implements Fact {}

    /**
     * The condition depends on nothing but the text of one extended attribute, so the entries of an index can decide it.
     *
     * @param test the condition over a row whose only field is that text
     * @param castsToNumber whether it converts the text to a number, which can fail
     */
    record ValueTest(RexNode condition, Subject subject, Expr test, boolean castsToNumber) implements Fact {}
}
