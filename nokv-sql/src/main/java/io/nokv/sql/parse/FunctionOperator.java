package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.typing.ComparisonRules;
import io.nokv.sql.typing.LegacyArguments;
import java.util.List;
import java.util.TreeMap;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.sql.SqlCallBinding;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlTableFunction;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.sql.type.SqlReturnTypeInference;
import org.apache.calcite.sql.type.SqlTypeFamily;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeTransforms;

/** A table function as Calcite sees it: with all its parameters, in order. */
public final class FunctionOperator extends SqlFunction implements SqlTableFunction {
    private static final TreeMap<String, FunctionOperator> BY_NAME = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        for (TableFunction function : TableFunction.values()) {
            BY_NAME.put(function.name(), new FunctionOperator(function));
        }
    }

    private final TableFunction function;

    private FunctionOperator(TableFunction function) {
        super(function.name(), SqlKind.OTHER_FUNCTION, ReturnTypes.CURSOR, (binding, _, operandTypes) -> {
            RelDataTypeFactory types = binding.getTypeFactory();
            for (int i = 0; i < operandTypes.length; i++) {
                operandTypes[i] = types.createTypeWithNullability(
                        types.createSqlType(function.parameters().get(i).type()), true);
            }
        }, OperandTypes.family(function.parameters().stream()
                .map(p -> p.type().getFamily())
                .toList()), SqlFunctionCategory.USER_DEFINED_TABLE_FUNCTION);
        this.function = function;
    }

    static FunctionOperator of(TableFunction function) {
        return BY_NAME.get(function.name());
    }

    /** Null when no table function that can be called has this name. */
    public static FunctionOperator find(String name) {
        FunctionOperator found = BY_NAME.get(name);
        return found == null || found.function.isView() ? null : found;
    }

    /** Those that can be called. */
    static List<FunctionOperator> all() {
        return BY_NAME.values().stream().filter(operator -> !operator.function.isView()).toList();
    }

    public TableFunction function() {
        return function;
    }

    @Override
    public boolean checkOperandTypes(SqlCallBinding binding, boolean throwOnFailure) {
        // GENERATE_SERIES has its own rules for fractions.
        if (function != TableFunction.GENERATE_SERIES) {
            convertDecimals(binding, function.parameters().stream().map(TableFunction.Parameter::type).toList());
        }
        return super.checkOperandTypes(binding, throwOnFailure);
    }

    private static void convertDecimals(SqlCallBinding binding, List<SqlTypeName> parameters) {
        for (int i = 0; i < Math.min(binding.getOperandCount(), parameters.size()); i++) {
            if (parameters.get(i) == SqlTypeName.BIGINT) {
                LegacyArguments.toInteger(binding, i);
            }
        }
    }

    @Override
    public SqlReturnTypeInference getRowTypeInference() {
        return binding -> {
            RelDataTypeFactory types = binding.getTypeFactory();
            RelDataTypeFactory.Builder row = types.builder();
            for (TableColumn column : function.columns()) {
                row.add(column.fieldName(), column.type(types));
            }
            return row.build();
        };
    }

    /** Never folded at planning time, because it reads. */
    public static final SqlFunction PATH_OF = new Scalar("PATH_OF", SqlTypeName.VARCHAR,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.NUMERIC), List.of(SqlTypeName.VARCHAR, SqlTypeName.BIGINT));

    /** Never folded at planning time, because it reads. */
    public static final SqlFunction INODE_OF = new Scalar("INODE_OF", SqlTypeName.BIGINT,
            List.of(SqlTypeFamily.CHARACTER), List.of(SqlTypeName.VARCHAR));

    /** Returns a content column (third operand) of a mount and an inode, as text. Internal. */
    public static final SqlFunction CONTENT_OF = new Scalar("NOKV_CONTENT_OF", SqlTypeName.VARCHAR,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.NUMERIC, SqlTypeFamily.CHARACTER),
            List.of(SqlTypeName.VARCHAR, SqlTypeName.BIGINT, SqlTypeName.VARCHAR));

    /** The mount that a path is in: of the planner, no statement can name it. */
    public static final SqlFunction MOUNT_OF = new Scalar("NOKV_MOUNT_OF", SqlTypeName.VARCHAR,
            List.of(SqlTypeFamily.CHARACTER), List.of(SqlTypeName.VARCHAR));

    /** INODE_OF in the given mount; NULL for a path that names another one. Of the planner. */
    public static final SqlFunction INODE_IN = new Scalar("NOKV_INODE_IN", SqlTypeName.BIGINT,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.CHARACTER),
            List.of(SqlTypeName.VARCHAR, SqlTypeName.VARCHAR));

    /** INODE_OF for a row that is written in the given mount; fails for a path that names another one. Of the planner. */
    public static final SqlFunction INODE_FOR = new Scalar("NOKV_INODE_FOR", SqlTypeName.BIGINT,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.CHARACTER),
            List.of(SqlTypeName.VARCHAR, SqlTypeName.VARCHAR));

    /** Like {@link #INODE_IN}, but a path in another mount yields a number that equals no inode. Internal. */
    public static final SqlFunction INODE_BESIDE = new Scalar("NOKV_INODE_BESIDE", SqlTypeName.BIGINT,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.CHARACTER),
            List.of(SqlTypeName.VARCHAR, SqlTypeName.VARCHAR));

    /** Prefixes a path (second operand) with a mount (first operand) unless it names one. Internal. */
    public static final SqlFunction PATH_IN = new Scalar("NOKV_PATH_IN", SqlTypeName.VARCHAR,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.CHARACTER),
            List.of(SqlTypeName.VARCHAR, SqlTypeName.VARCHAR));

    /** Returns its third operand, or fails if the first two are different mounts. Internal. */
    public static final SqlFunction SAME_MOUNT = new Scalar("NOKV_SAME_MOUNT", SqlTypeName.VARCHAR,
            List.of(SqlTypeFamily.CHARACTER, SqlTypeFamily.CHARACTER, SqlTypeFamily.CHARACTER),
            List.of(SqlTypeName.VARCHAR, SqlTypeName.VARCHAR, SqlTypeName.VARCHAR));

    /** Fails with its operand as the message if the user can see more than one mount. Internal. */
    public static final SqlFunction ONLY_MOUNT = new Scalar("NOKV_ONLY_MOUNT", SqlTypeName.BOOLEAN,
            List.of(SqlTypeFamily.CHARACTER), List.of(SqlTypeName.VARCHAR));

    /** Converts the time of FOR SYSTEM_TIME AS OF to a version. Internal. */
    public static final SqlFunction VERSION_AT = new Scalar("NOKV_VERSION_AT", SqlTypeName.BIGINT,
            List.of(SqlTypeFamily.TIMESTAMP), List.of(SqlTypeName.TIMESTAMP));

    /** Returns the version argument of a table function, or fails if it is NULL. The second operand names it. */
    public static final SqlFunction REQUIRED = new Scalar("NOKV_REQUIRED", SqlTypeName.BIGINT,
            List.of(SqlTypeFamily.NUMERIC, SqlTypeFamily.CHARACTER), List.of(SqlTypeName.BIGINT, SqlTypeName.VARCHAR));

    /** CASE with many branches, hidden from Calcite's simplification, whose time grows with their cube. */
    public static final SqlFunction LONG_CASE = new SqlFunction("NOKV_CASE", SqlKind.OTHER_FUNCTION, ReturnTypes.ARG1,
            null,
            OperandTypes.VARIADIC, SqlFunctionCategory.USER_DEFINED_FUNCTION) {
        @Override
        public boolean isDynamicFunction() {
            return true;
        }
    };

    /**
     * A text as it is, hidden from Calcite's simplification of ranges, which would order it by UTF-16 units: needed
     * where that order is not ours.
     */
    public static final SqlFunction OPAQUE_TEXT = ComparisonRules.OPAQUE_TEXT;

    /** A function that is evaluated against the namespace, with the privileges of the user. */
    static final class Scalar extends SqlFunction {
        private final List<SqlTypeName> types;

        Scalar(String name, SqlTypeName returns, List<SqlTypeFamily> families, List<SqlTypeName> types) {
            super(name, SqlKind.OTHER_FUNCTION,
                    ReturnTypes.explicit(returns).andThen(SqlTypeTransforms.FORCE_NULLABLE),
                    (binding, _, operandTypes) -> {
                        for (int i = 0; i < Math.min(operandTypes.length, types.size()); i++) {
                            RelDataType type = binding.getTypeFactory().createSqlType(types.get(i));
                            operandTypes[i] = binding.getTypeFactory().createTypeWithNullability(type, true);
                        }
                    }, OperandTypes.family(families), SqlFunctionCategory.USER_DEFINED_FUNCTION);
            this.types = types;
        }

        @Override
        public boolean checkOperandTypes(SqlCallBinding binding, boolean throwOnFailure) {
            convertDecimals(binding, types);
            return super.checkOperandTypes(binding, throwOnFailure);
        }

        @Override
        public boolean isDynamicFunction() {
            return true;
        }
    }
}
