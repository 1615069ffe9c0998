package io.nokv.sql.parse;

import java.util.Map;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlUnresolvedFunction;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;

/** The casts to {@code regclass} and the other types whose values are names of catalog objects. */
final class CatalogNames {
    static final String CLASS_OID = "TO_REGCLASS";
    static final String CLASS_NAME = "NOKV_CLASS_NAME";
    static final String TYPE_OID = "TO_REGTYPE";
    static final String TYPE_NAME = "NOKV_TYPE_NAME";
    static final String PROCEDURE_NAME = "NOKV_PROCEDURE_NAME";
    static final String SCHEMA_NAME = "NOKV_SCHEMA_NAME";

    /** The functions that convert a name and an OID. An empty string keeps the value. */
    private record Cast(String ofText, String ofNumber) {}

    private static final Map<String, Cast> CASTS = Map.of("regclass", new Cast(CLASS_OID, CLASS_NAME), "regtype",
            new Cast(TYPE_OID, TYPE_NAME), "regnamespace", new Cast("", SCHEMA_NAME), "regrole",
            new Cast("", "PG_GET_USERBYID"), "regproc", new Cast(PROCEDURE_NAME, ""));

    private CatalogNames() {}

    /** Returns the expression for {@code value::type}, or null for an ordinary cast. */
    static SqlNode cast(SqlNode value, String type, SqlParserPos position) {
        if (type.equals("oid") && value instanceof SqlCall name && name.getOperator().getName().equals(CLASS_NAME)) {
            return TreeRewriter.cast(call(CLASS_OID, name.operand(0), position), SqlTypeName.BIGINT, 0);
        }
        Cast cast = CASTS.get(type);
        if (cast == null) {
            return null;
        }
        String function = value instanceof SqlCharStringLiteral || value instanceof SqlDynamicParam
                ? cast.ofText
                : cast.ofNumber;
        return function.isEmpty() ? value : call(function, value, position);
    }

    private static SqlNode call(String function, SqlNode value, SqlParserPos position) {
        return new SqlUnresolvedFunction(new SqlIdentifier(function, position), null, null, null, null,
                SqlFunctionCategory.USER_DEFINED_FUNCTION).createCall(position, value);
    }
}
