package io.nokv.sql.session;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.DataType;
import java.time.ZoneOffset;

/** The conversion of parameters in text form. The text of most types is left to the executor, which reads it as CAST does. */
public final class TextParameters {
    private TextParameters() {}

    /** Returns the value of a parameter whose type has the given OID. */
    public static Object read(String text, int oid) {
        if (oid == PostgresType.BYTEA.oid()) {
            return DataTypes.of(Column.Type.VARBINARY).parse(text, ZoneOffset.UTC);
        }
        DataType type = DataTypes.ofOid(oid);
        // The statement may widen a REAL.
        return type != null && type.id() == Column.Type.REAL
                ? (Object) ((Double) type.parse(text, ZoneOffset.UTC)).floatValue()
                : text;
    }
}
