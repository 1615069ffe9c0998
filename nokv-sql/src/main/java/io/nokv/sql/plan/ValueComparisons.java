package io.nokv.sql.plan;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.ColumnValues;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.composite.ArrayFunctions;
import io.nokv.sql.composite.ArrayQuantifier;
import io.nokv.sql.mount.SameRows;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.plan.rel.Volatility;
import io.nokv.sql.relation.ComparedValues;
import io.nokv.sql.relation.ComparedValues.Domain;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.NlsString;
import org.apache.calcite.util.Sarg;
import org.jspecify.annotations.Nullable;

/** The search of a converted query for its {@link ComparedValues}. It follows a column through subqueries, views, joins and set operations. */
final class ValueComparisons {
    private static final Set<SqlKind> EQUALITIES = Set.of(SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.SEARCH,
            SqlKind.IS_DISTINCT_FROM, SqlKind.IS_NOT_DISTINCT_FROM);

    private final ComparedValues found;
    /** The nodes whose input rows the correlated subqueries read. */
    private final Map<CorrelationId, RelNode> outerQueries = new HashMap<>();

    ValueComparisons(ComparedValues found) {
        this.found = found;
    }

    void search(RelNode query) {
        Volatility.walk(query, node -> {
            node.getVariablesSet().forEach(variable -> outerQueries.put(variable, node));
            return true;
        }, _ -> {});
        Volatility.walk(query, node -> {
            Volatility.walk(node, node::equals, expression -> inspect(node, expression));
            return true;
        }, _ -> {});
    }

    private void inspect(RelNode node, RexNode expression) {
        if (expression instanceof RexCall call && (call.isA(EQUALITIES)
                || (call.getOperator() instanceof ArrayQuantifier list && list.testsEquality()))) {
            for (int side = 0; side < 2; side++) {
                Domain domain = domain(node, call.getOperands().get(side));
                if (domain != null) {
                    add(domain, unwrapped(call.getOperands().get(1 - side)));
                }
            }
        }
    }

    private void add(Domain domain, RexNode value) {
        switch (value) {
            case RexDynamicParam parameter -> found.addParameter(domain, parameter.getIndex(), false);
            case RexLiteral literal when literal.getValue() instanceof NlsString text ->
                found.addConstant(domain, text.getValue());
            case RexLiteral literal when literal.getValue() instanceof Sarg<?> set
                    && (set.isPoints() || set.isComplementedPoints()) ->
                (set.isPoints() ? set.rangeSet : set.rangeSet.complement()).asRanges()
                        .forEach(point -> found.addConstant(domain, ((NlsString) point.lowerEndpoint()).getValue()));
            case RexCall array when array.getOperator().getName().equalsIgnoreCase(ArrayFunctions.CONSTRUCTOR) ->
                array.getOperands().forEach(element -> add(domain, unwrapped(element)));
            case RexCall text when text.getType().getComponentType() != null && text.getOperands().size() == 1
                    && Set.of("CAST", "NOKV_ARRAY_OF").contains(text.getOperator().getName()) ->
                addElements(domain, unwrapped(text.getOperands().getFirst()));
            default -> {
                // A computed value is not checked.
            }
        }
    }

    /** Adds a text that is parsed as an array. */
    private void addElements(Domain domain, RexNode array) {
        if (array instanceof RexDynamicParam parameter) {
            found.addParameter(domain, parameter.getIndex(), true);
        } else if (array instanceof RexLiteral literal && literal.getValue() instanceof NlsString text) {
            found.addConstant(domain, ComparedValues.parseArray(text.getValue()));
        }
    }

    /** Removes the conversions between types of text, or between types of arrays. */
    private static RexNode unwrapped(RexNode value) {
        return value instanceof RexCall call && call.getOperands().size() == 1
                && (call.getOperator().getName().equals("CAST")
                        || call.getOperator().equals(FunctionOperator.OPAQUE_TEXT))
                && call.getType().getSqlTypeName().getFamily() == call.getOperands().getFirst().getType()
                        .getSqlTypeName().getFamily()
                                ? unwrapped(call.getOperands().getFirst())
                                : value;
    }

    /** Returns the values that an expression of a node can have, or null if they are unknown. */
    private @Nullable Domain domain(RelNode node, RexNode expression) {
        if (!SqlTypeUtil.inCharFamily(expression.getType())) {
            return null;
        }
        return switch (unwrapped(expression)) {
            case RexInputRef field -> ofInputs(node, field.getIndex());
            case RexFieldAccess field when field.getReferenceExpr() instanceof RexCorrelVariable row ->
                ofOuterRow(outerQueries.get(row.id), field.getField());
            default -> null;
        };
    }

    private @Nullable Domain ofOuterRow(@Nullable RelNode outer, RelDataTypeField field) {
        Domain domain = outer == null ? null : ofInputs(outer, field.getIndex());
        // The row of a correlation can have fewer fields than the inputs.
        return domain != null && domain.column().equalsIgnoreCase(field.getName()) ? domain : null;
    }

    private @Nullable Domain ofInputs(RelNode node, int field) {
        int rest = field;
        for (RelNode input : node.getInputs()) {
            if (rest < input.getRowType().getFieldCount()) {
                return ofField(input, rest);
            }
            rest -= input.getRowType().getFieldCount();
        }
        return null;
    }

    private @Nullable Domain ofField(RelNode rel, int field) {
        return switch (rel) {
            case Project project -> domain(rel, project.getProjects().get(field));
            case Filter _,Join _,Correlate _,Sort _,LogicalSnapshot _,SameRows _ -> ofInputs(rel, field);
            case SetOp set -> {
                List<@Nullable Domain> domains = set.getInputs().stream().map(input -> ofField(input, field)).distinct()
                        .toList();
                yield domains.size() == 1 ? domains.getFirst() : null;
            }
            case LogicalAggregate groups when field < groups.getGroupCount() ->
                ofInputs(rel, groups.getGroupSet().nth(field));
            case TableScan scan -> {
                Catalog.CatalogTable own = scan.getTable().unwrap(Catalog.CatalogTable.class);
                yield own == null ? null : ofColumn(own.table().tableName(), own.table().columns().get(field));
            }
            case TableFunctionScan scan when scan.getCall() instanceof RexCall call
                    && call.getOperator() instanceof FunctionOperator own ->
                ofColumn(own.getName(), own.function().columns().get(field));
            default -> null;
        };
    }

    private static @Nullable Domain ofColumn(String relation, TableColumn column) {
        List<String> values = ColumnValues.of(relation.toLowerCase(Locale.ROOT), column.name());
        return values.isEmpty() ? null : new Domain(column.name(), values);
    }
}
