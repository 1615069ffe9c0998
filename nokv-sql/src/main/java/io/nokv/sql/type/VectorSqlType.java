package io.nokv.sql.type;

import io.nokv.sql.api.Column;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.type.ArraySqlType;

/** The planner type of {@code int2vector} and {@code oidvector}. Calcite treats it as an array. */
@SuppressWarnings("serial") // Planner types are never serialized.
final class VectorSqlType extends ArraySqlType {
    VectorSqlType(RelDataType element, boolean nullable) {
        super(element, nullable);
    }

    Column.Type id() {
        return NamedType.idOf(getComponentType()) == Column.Type.OID ? Column.Type.OIDVECTOR : Column.Type.INT2VECTOR;
    }

    @Override
    protected void generateTypeString(StringBuilder out, boolean withDetail) {
        out.append(id());
    }
}
