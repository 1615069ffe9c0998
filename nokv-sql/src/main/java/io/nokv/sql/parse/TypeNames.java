package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.typing.IntervalElement;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.avatica.util.TimeUnit;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlBasicTypeNameSpec;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlTypeNameSpec;
import org.apache.calcite.sql.SqlUserDefinedTypeNameSpec;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;

/** The resolver for type names. Every cast and typed literal passes through it. */
public final class TypeNames {
    private static final Map<String, SqlTypeName> BASIC = Map.ofEntries(Map.entry("bool", SqlTypeName.BOOLEAN),
            Map.entry("tinyint", SqlTypeName.TINYINT), Map.entry("int2", SqlTypeName.SMALLINT),
            Map.entry("int4", SqlTypeName.INTEGER), Map.entry("int8", SqlTypeName.BIGINT),
            Map.entry("float4", SqlTypeName.REAL),
            Map.entry("float", SqlTypeName.FLOAT), Map.entry("float8", SqlTypeName.DOUBLE),
            Map.entry("numeric", SqlTypeName.DECIMAL),
            Map.entry("varchar", SqlTypeName.VARCHAR),
            Map.entry("unknown", SqlTypeName.VARCHAR), Map.entry("jsonpath", SqlTypeName.VARCHAR),
            Map.entry("bpchar", SqlTypeName.CHAR),
            Map.entry("char", SqlTypeName.CHAR), Map.entry("bytea", SqlTypeName.VARBINARY),
            Map.entry("binary", SqlTypeName.BINARY), Map.entry("date", SqlTypeName.DATE),
            Map.entry("time", SqlTypeName.TIME), Map.entry("timestamp", SqlTypeName.TIMESTAMP),
            Map.entry("timestamptz", SqlTypeName.TIMESTAMP_TZ), Map.entry("any", SqlTypeName.ANY));
    /** PostgreSQL's types that NoKV lacks. */
    private static final Set<String> UNSUPPORTED = Set.of("xml", "money", "bit", "varbit", "timetz", "inet",
            "cidr", "macaddr", "macaddr8", "point", "line", "lseg", "box", "path", "polygon", "circle", "tsvector",
            "tsquery", "tid", "pg_lsn", "pg_snapshot", "txid_snapshot", "refcursor", "record", "int4range",
            "int8range", "numrange", "tsrange", "tstzrange", "daterange", "int4multirange", "int8multirange",
            "nummultirange", "tsmultirange", "tstzmultirange", "datemultirange");
    private static final Set<String> OTHERS = Set.of("text", "oid", "interval", "json", "jsonb", "regclass", "regtype",
            "regproc",
            "regprocedure", "regnamespace", "regrole", "regoper", "regoperator", "regconfig", "xid", "int2vector",
            "oidvector", "uuid");
    private TypeNames() {}

    /** Returns whether a lower-case name means a type of NoKV or of PostgreSQL. */
    public static boolean isBuiltIn(String name) {
        return BASIC.containsKey(name) || OTHERS.contains(name) || UNSUPPORTED.contains(name) || name.equals("name");
    }

    /** Returns whether a name before a string is a type. After the columns {@code name} and {@code path} the string is an alias. */
    public static boolean startsLiteral(String name) {
        return (BASIC.containsKey(name) || OTHERS.contains(name) || UNSUPPORTED.contains(name))
                && !name.equals("path") && !name.equals("any");
    }

    /**
     * Returns the expression that converts a value. If the operator table has a function named {@code ::type}, the cast is a call of it.
     *
     * @throws SqlFailure 0A000 for a type that only PostgreSQL has
     */
    public static SqlNode cast(SqlNode value, TypeName type, SqlParserPos position) {
        if (type.dimensions() == 0) {
            List<SqlOperator> functions = OperatorTable.named("::" + type.name());
            if (!functions.isEmpty()) {
                return functions.getFirst().createCall(position, value);
            }
        }
        SqlIntervalQualifier fields = type.fields();
        if (fields == null && type.name().equals("interval") && type.modifiers().size() == 1) {
            fields = new SqlIntervalQualifier(TimeUnit.SECOND, RelDataType.PRECISION_NOT_SPECIFIED, null,
                    type.modifiers().getFirst(), position);
        }
        if (fields != null && type.dimensions() == 0) {
            return SqlStdOperatorTable.CAST.createCall(position, value, fields);
        }
        SqlTypeNameSpec spec = fields == null ? element(type) : new IntervalElement(fields, type.position());
        if (type.dimensions() > 0) {
            spec = new SqlCollectionTypeNameSpec(spec, SqlTypeName.ARRAY, type.position());
        }
        return SqlStdOperatorTable.CAST.createCall(position, value, new SqlDataTypeSpec(spec, type.position()));
    }

    /** Returns the expression for {@code type 'text'}. The parser handles an interval with fields itself. */
    public static SqlNode literal(TypeName type, String text, SqlParserPos position) {
        SqlNode literal = !type.modifiers().isEmpty() ? null : switch (type.name()) {
            case "date", "time", "timestamp", "interval" ->
                SqlLiteral.createUnknown(type.name().toUpperCase(Locale.ROOT), text, position);
            case "timestamptz" -> SqlLiteral.createUnknown("TIMESTAMP WITH TIME ZONE", text, position);
            case "numeric" -> text.strip().matches("[+-]?\\d{1,38}\\.\\d{1,38}")
                    ? SqlLiteral.createExactNumeric(new BigDecimal(text.strip()).toPlainString(), position)
                    : null;

            default -> null;
        };
        return literal != null ? literal : cast(SqlLiteral.createCharString(text, position), type, position);
    }

    private static SqlTypeNameSpec element(TypeName type) {
        SqlParserPos position = type.position();
        if (UNSUPPORTED.contains(type.name())) {
            throw SqlState.NOT_SUPPORTED.failure("type " + type.name() + " is not supported", position);
        }
        List<Integer> modifiers = type.modifiers();
        SqlTypeName basic = type.name().equals("bpchar") && modifiers.isEmpty() ? null : BASIC.get(type.name());
        if (basic == null) {
            return new SqlUserDefinedTypeNameSpec(type.name(), position);
        }
        int allowed = basic == SqlTypeName.DECIMAL
                ? 2
                : SqlTypeName.STRING_TYPES.contains(basic) || type.name().startsWith("time") ? 1 : 0;
        if (modifiers.size() > allowed) {
            throw SqlState.SYNTAX_ERROR.failure("syntax error: too many modifiers for type " + type.name(), position);
        }
        if (!modifiers.isEmpty() && modifiers.getFirst() < (basic == SqlTypeName.DECIMAL ? 1 : 0)) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "invalid length or precision " + modifiers.getFirst() + " for type " + type.name(), position);
        }
        return new SqlBasicTypeNameSpec(basic,
                modifiers.isEmpty() ? RelDataType.PRECISION_NOT_SPECIFIED : modifiers.getFirst(),
                modifiers.size() < 2 ? RelDataType.SCALE_NOT_SPECIFIED : modifiers.get(1), position);
    }
}
