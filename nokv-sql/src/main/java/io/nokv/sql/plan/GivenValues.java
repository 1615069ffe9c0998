package io.nokv.sql.plan;

import io.nokv.sql.api.Column;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.parse.GivenRows;
import io.nokv.sql.plan.physical.PlanNode;
import io.nokv.sql.plan.physical.RowOrdering;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Coercions;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;

/** The plan of {@link GivenRows}. */
final class GivenValues {
    private GivenValues() {}

    /** @param shared the plan of the row with what the rows have in common; null: nothing */
    static PlanNode plan(GivenRows given, PlanNode shared, List<Column.Type> parameters, RelDataTypeFactory types) {
        List<RelDataType> columns = given.columns().stream().map(column -> column.type(types)).toList();
        List<List<Expr>> rows = new ArrayList<>(given.rows().size());
        for (List<GivenRows.Cell> cells : given.rows()) {
            List<Expr> row = new ArrayList<>(cells.size());
            cells.forEach(cell -> row.add(expression(cell, columns.get(row.size()), parameters, types)));
            rows.add(row);
        }
        RelDataTypeFactory.Builder type = types.builder();
        given.columns().forEach(column -> type.add(column.name(), column.type(types)));
        Operator operator = RowOperators.values(rows, shared == null ? null : shared.operator());
        return new PlanNode("Values", rows.size() + " rows", shared == null ? List.of() : List.of(shared), type.build(),
                rows.size(), RowOrdering.NONE, operator);
    }

    private static Expr expression(GivenRows.Cell cell, RelDataType column, List<Column.Type> parameters,
            RelDataTypeFactory types) {
        return switch (cell) {
            case GivenRows.Value(Object value) -> (_, _) -> value;
            case GivenRows.Parameter(int index) when parameters.get(index) != ResultColumns.shown(column) -> {
                Casts.Cast cast = Casts.of(NamedType.standard(types, parameters.get(index)),
                        NamedType.standard(types, ResultColumns.shown(column)), Dialect.of(types));
                yield (_,
                        frame) -> frame.parameter(index) == null ? null : cast.of(frame.parameter(index), frame.zone());
            }
            case GivenRows.Parameter(int index) -> (_, frame) -> frame.parameter(index);
            case GivenRows.Shared(int field) -> (row, _) -> row[field];
        };
    }

    /** @param ofShared the types of the parameters in the shared row, by index */
    static List<Column.Type> parameters(GivenRows given, List<Column.Type> ofShared, List<Column.Type> declared,
            RelDataTypeFactory types) {
        List<Column.Type> all = new ArrayList<>(ofShared);
        List<Column.Type> ofColumns = given.columns().stream().map(c -> ResultColumns.shown(c.type(types))).toList();
        for (List<GivenRows.Cell> row : given.rows()) {
            for (int i = 0; i < row.size(); i++) {
                if (row.get(i) instanceof GivenRows.Parameter(int index)) {
                    while (all.size() <= index) {
                        all.add(Column.Type.NULL);
                    }
                    // A declared fraction is rounded on assignment.
                    boolean wider = index < declared.size()
                            && Coercions.isImplicit(ofColumns.get(i), declared.get(index));
                    if (all.get(index) == Column.Type.NULL) {
                        all.set(index, wider ? declared.get(index) : ofColumns.get(i));
                    }
                }
            }
        }
        return List.copyOf(all);
    }
}
