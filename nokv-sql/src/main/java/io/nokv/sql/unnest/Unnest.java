package io.nokv.sql.unnest;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlTableFunction;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.sql.type.SqlReturnTypeInference;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/** The table function that reads sets side by side, one for each column. Shorter sets are padded with NULL. */
public final class Unnest extends SqlFunction implements SqlTableFunction {
    static final Unnest PLAIN = new Unnest("NOKV_ROWS", false);
    static final Unnest WITH_ORDINALITY = new Unnest("NOKV_NUMBERED_ROWS", true);

    private final boolean ordinality;

    private Unnest(String name, boolean ordinality) {
        super(name, SqlKind.OTHER_FUNCTION, ReturnTypes.CURSOR, null, OperandTypes.VARIADIC,
                SqlFunctionCategory.USER_DEFINED_TABLE_FUNCTION);
        this.ordinality = ordinality;
    }

    @Override
    public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
        call.getOperandList().forEach(set -> validator.deriveType(scope, set));
        return validateOperands(validator, scope, call);
    }

    @Override
    public SqlReturnTypeInference getRowTypeInference() {
        return binding -> rowType(binding.getTypeFactory(), binding.collectOperandTypes());
    }

    RelDataType rowType(RelDataTypeFactory types, List<RelDataType> sets) {
        RelDataTypeFactory.Builder row = types.builder();
        sets.forEach(set -> row.add("value" + (row.getFieldCount() + 1), elementType(types, set)));
        return (ordinality ? row.add("ordinality", SqlTypeName.BIGINT) : row).build();
    }

    static RelDataType elementType(RelDataTypeFactory types, RelDataType set) {
        return types.createTypeWithNullability(Objects.requireNonNull(set.getComponentType()), true);
    }

    /** Creates the operator that evaluates the sets once and streams their elements. */
    public Operator scan(List<Expr> sets) {
        return execution -> {
            List<Iterator<?>> columns = new ArrayList<>();
            for (Expr set : sets) {
                columns.add(set.eval(null, execution) instanceof Iterable<?> elements
                        ? elements.iterator()
                        : Collections.emptyIterator());
            }
            return new Rows(columns, ordinality, execution::tick);
        };
    }

    private static final class Rows implements Cursor {
        private final List<Iterator<?>> columns;
        private final boolean ordinality;
        private final Runnable tick;
        private long count;

        Rows(List<Iterator<?>> columns, boolean ordinality, Runnable tick) {
            this.columns = columns;
            this.ordinality = ordinality;
            this.tick = tick;
        }

        @Override
        public Object @Nullable [] next() {
            tick.run();
            Object[] row = new Object[columns.size() + (ordinality ? 1 : 0)];
            boolean found = false;
            for (int i = 0; i < columns.size(); i++) {
                if (columns.get(i).hasNext()) {
                    row[i] = columns.get(i).next();
                    found = true;
                }
            }
            if (ordinality) {
                row[columns.size()] = ++count;
            }
            return found ? row : null;
        }

        @Override
        public void close() {}
    }
}
