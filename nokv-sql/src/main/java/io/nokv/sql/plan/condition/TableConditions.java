package io.nokv.sql.plan.condition;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;

/** The conjunction of the conditions on one table or table function, with the {@link Fact}s of each. Every access path takes its bounds from it. Immutable. */
public final class TableConditions {
    private final RelDataType rowType;
    private final List<RexNode> conditions;
    private final IdentityHashMap<RexNode, List<Fact>> facts;

    private TableConditions(RelDataType rowType, List<RexNode> conditions,
            IdentityHashMap<RexNode, List<Fact>> facts) {
        this.rowType = rowType;
        this.conditions = conditions;
        this.facts = facts;
    }

    /**
     * Analyzes conditions.
     *
     * @param offset the field at which the table's columns start. The fields before it belong to the other side of a join
     */
    public static TableConditions analyze(RelDataType rowType, List<RexNode> conditions, int offset) {
        return of(rowType, conditions, new ConditionAnalyzer(rowType, offset)::factsOf);
    }

    /** Returns conditions without facts, which are therefore all checked on every row. */
    public static TableConditions opaque(RelDataType rowType, List<RexNode> conditions) {
        return of(rowType, conditions, _ -> List.of());
    }

    static TableConditions of(RelDataType rowType, List<RexNode> conditions, Function<RexNode, List<Fact>> analysis) {
        IdentityHashMap<RexNode, List<Fact>> facts = new IdentityHashMap<>(conditions.size());
        conditions.forEach(condition -> facts.computeIfAbsent(condition, analysis));
        return new TableConditions(rowType, List.copyOf(conditions), facts);
    }

    /** Returns the conditions in the order of their evaluation. */
    public List<RexNode> all() {
        return conditions;
    }

    public RelDataType rowType() {
        return rowType;
    }

    /** Returns the position of a column, or -1 if the table has none with this name. */
    public int column(String name) {
        return rowType.getFieldNames().indexOf(name);
    }

    /** Returns the conditions that a predicate accepts. */
    public TableConditions filter(Predicate<RexNode> wanted) {
        return new TableConditions(rowType, conditions.stream().filter(wanted).toList(), facts);
    }

    /** Returns the same conditions with some of them first, so that the others are evaluated only on the rows that pass those. */
    public TableConditions startingWith(List<RexNode> first) {
        return new TableConditions(rowType, Stream.concat(first.stream(), conditions.stream()).distinct().toList(),
                facts);
    }

    /** Returns these conditions, followed by others on the same table. */
    TableConditions and(TableConditions others) {
        IdentityHashMap<RexNode, List<Fact>> both = new IdentityHashMap<>(facts);
        both.putAll(others.facts);
        return new TableConditions(rowType, Stream.concat(conditions.stream(), others.conditions.stream()).toList(),
                both);
    }

    /** Returns the facts of one kind, in the order of their conditions. */
    public <T extends Fact> List<T> facts(Class<T> kind) {
        return conditions.stream().flatMap(condition -> facts.getOrDefault(condition, List.of()).stream())
                .filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns the selective restrictions of a column. A row must meet all of them. */
    public List<Restriction> on(int column) {
        return on(new Fact.Subject(column, null));
    }

    List<Restriction> on(Fact.Subject subject) {
        return facts(Restriction.class).stream().filter(each -> each.selective() && each.subject().equals(subject))
                .toList();
    }
}
