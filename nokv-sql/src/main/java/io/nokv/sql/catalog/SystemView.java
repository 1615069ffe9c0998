package io.nokv.sql.catalog;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.plan.RelOptTable;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalTableFunctionScan;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.schema.Schema;
import org.apache.calcite.schema.TranslatableTable;
import org.apache.calcite.schema.impl.AbstractTable;
import org.apache.calcite.sql.SqlOperator;

/** What a function without parameters gives, read as a table: the state of the whole database, whichever mount the session has. */
final class SystemView extends AbstractTable implements TranslatableTable {
    private final TableFunction function;
    private final SqlOperator operator;

    /** @param operator of the function */
    private SystemView(TableFunction function, SqlOperator operator) {
        this.function = function;
        this.operator = operator;
    }

    static SystemView of(TableFunction function, Function<TableFunction, ? extends SqlOperator> operators) {
        return new SystemView(function, operators.apply(function));
    }

    static String name(TableFunction function) {
        return function.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Schema.TableType getJdbcTableType() {
        return Schema.TableType.VIEW;
    }

    @Override
    public RelDataType getRowType(RelDataTypeFactory types) {
        RelDataTypeFactory.Builder row = types.builder();
        for (TableColumn column : function.columns()) {
            row.add(column.fieldName(), column.type(types));
        }
        return row.build();
    }

    @Override
    public RelNode toRel(RelOptTable.ToRelContext context, RelOptTable table) {
        return LogicalTableFunctionScan.create(context.getCluster(), List.of(),
                context.getCluster().getRexBuilder().makeCall(table.getRowType(), operator, List.of()), null,
                table.getRowType(), Set.of());
    }
}
