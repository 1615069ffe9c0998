package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.NamedType;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlOperatorBinding;
import org.apache.calcite.sql.fun.SqlAbstractTimeFunction;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;

/** LOCALTIMESTAMP in the dialect postgresql. Calcite's own function has the type that NoKV uses for instants. */
final class LocalTimestampFunction extends SqlAbstractTimeFunction {
    static final LocalTimestampFunction INSTANCE = new LocalTimestampFunction();

    private LocalTimestampFunction() {
        super("LOCALTIMESTAMP", SqlTypeName.TIMESTAMP);
    }

    @Override
    public RelDataType inferReturnType(SqlOperatorBinding binding) {
        return NamedType.of(binding.getTypeFactory(), Column.Type.LOCAL_TIMESTAMP);
    }

    /** Skips the lookup by name, which would find Calcite's function. */
    @Override
    public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
        return validateOperands(validator, scope, call);
    }
}
