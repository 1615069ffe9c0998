package io.nokv.jdbc;

import static io.nokv.jdbc.CatalogQuery.row;

import java.sql.Array;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** pgJDBC's lists of types and functions, from queries of pg_catalog. */
final class TypeAndFunctionLists {
    private static final String TYPES_LAYOUT = """
            TYPE_NAME DATA_TYPE:int2 PRECISION:int4 LITERAL_PREFIX LITERAL_SUFFIX CREATE_PARAMS NULLABLE:int2
            CASE_SENSITIVE:bool SEARCHABLE:int2 UNSIGNED_ATTRIBUTE:bool FIXED_PREC_SCALE:bool AUTO_INCREMENT:bool
            LOCAL_TYPE_NAME MINIMUM_SCALE:int2 MAXIMUM_SCALE:int2 SQL_DATA_TYPE:int4 SQL_DATETIME_SUB:int4
            NUM_PREC_RADIX:int4""";
    private static final String OF_FUNCTIONS = " FROM pg_catalog.pg_proc p"
            + " JOIN pg_catalog.pg_namespace n ON n.oid = pronamespace";
    private static final String FUNCTION_ORDER = "nspname, proname, CAST(p.oid AS text)";
    private static final String PARAMETERS = "SELECT current_database(), nspname, proname, proname || '_' || p.oid,"
            + " prorettype, proargnames, proargmodes, proallargtypes, CAST(proargtypes AS text)" + OF_FUNCTIONS
            + " WHERE true";
    private static final String PARAMETERS_LAYOUT = """
            %1$s_CAT %1$s_SCHEM %1$s_NAME COLUMN_NAME COLUMN_TYPE:int2 DATA_TYPE:int2 TYPE_NAME PRECISION:int4 LENGTH:int4
            SCALE:int2 RADIX:int2 NULLABLE:int2 REMARKS %2$s CHAR_OCTET_LENGTH:int4 ORDINAL_POSITION:int4 IS_NULLABLE
            SPECIFIC_NAME""";

    private final NokvConnection connection;

    TypeAndFunctionLists(NokvConnection connection) {
        this.connection = connection;
    }

    ResultSet types() throws SQLException {
        List<@Nullable Object[]> all = new CatalogQuery(connection,
                "SELECT typname, typtype FROM pg_catalog.pg_type WHERE true").map("oid", (source, rows) -> {
                    TypeTraits type = new TypeTraits(source.getString("typname"), TypeTraits.NO_MODIFIER);
                    int code = RelationLists.jdbcType(source);
                    String quote = code != Types.ARRAY && (type.isSigned() || code == Types.BIGINT) ? null : "'";
                    for (String name : Stream.of(type.name(), type.serialName()).distinct().toList()) {
                        rows.add(row(name, code, type.maxPrecision(), quote, quote, null, DatabaseMetaData.typeNullable,
                                type.isCaseSensitive(), DatabaseMetaData.typeSearchable, !type.isSigned(), false,
                                !name.equals(type.name()), null, 0, code == Types.NUMERIC ? type.maxPrecision() : 0,
                                null,
                                null, 10));
                    }
                });
        all.sort(Comparator.comparing(row -> (Integer) Objects.requireNonNull(row[1])));
        return CatalogQuery.result(connection, TYPES_LAYOUT, all);
    }

    private CatalogQuery ofFunctions(String select, @Nullable String catalog, @Nullable String schemaPattern,
            @Nullable String namePattern) {
        return new CatalogQuery(connection, select).andCatalog(catalog).andSchema("nspname LIKE ?", schemaPattern)
                .and("proname LIKE ?", namePattern);
    }

    ResultSet functions(@Nullable String catalog, @Nullable String schemaPattern, @Nullable String namePattern)
            throws SQLException {
        return ofFunctions("""
                SELECT current_database() AS "FUNCTION_CAT", nspname AS "FUNCTION_SCHEM", proname AS "FUNCTION_NAME",
                    description AS "REMARKS",
                    CASE WHEN proretset THEN 2 WHEN format_type(prorettype, NULL) = 'unknown' THEN 0 ELSE 1 END
                        AS "FUNCTION_TYPE",
                    proname || '_' || p.oid AS "SPECIFIC_NAME"
                """ + OF_FUNCTIONS + " LEFT JOIN pg_catalog.pg_description ON objoid = p.oid WHERE true", catalog,
                schemaPattern, namePattern).run(FUNCTION_ORDER);
    }

    /** Lists the parameters and results of functions. JDBC's list for procedures has three further columns, and another code for a result. */
    ResultSet parameters(@Nullable String catalog, @Nullable String schemaPattern, @Nullable String namePattern,
            boolean asProcedures) throws SQLException {
        Map<Long, String> typeNames = new HashMap<>();
        try (ResultSet types = new CatalogQuery(connection, "SELECT oid, typname FROM pg_catalog.pg_type WHERE true")
                .run("oid")) {
            while (types.next()) {
                typeNames.put(types.getLong(1), types.getString(2));
            }
        }
        int resultCode = asProcedures ? DatabaseMetaData.procedureColumnReturn : DatabaseMetaData.functionReturn;
        return CatalogQuery.result(connection, asProcedures
                ? PARAMETERS_LAYOUT.formatted("PROCEDURE", "COLUMN_DEF SQL_DATA_TYPE:int4 SQL_DATETIME_SUB:int4")
                : PARAMETERS_LAYOUT.formatted("FUNCTION", ""),
                ofFunctions(PARAMETERS, catalog, schemaPattern, namePattern).map(FUNCTION_ORDER, (source, rows) -> {
                    for (Parameter each : parametersOf(source)) {
                        String type = Objects.requireNonNull(typeNames.get(each.type));
                        List<@Nullable Object> values = new ArrayList<>(Arrays.asList(source.getString(1),
                                source.getString(2), source.getString(3), each.name,
                                each.isResult ? resultCode : DatabaseMetaData.functionColumnIn,
                                TextType.named(type).jdbcType, type, null, null, null, null,
                                DatabaseMetaData.functionNullableUnknown));
                        values.addAll(Collections.nCopies(asProcedures ? 5 : 2, null));
                        values.addAll(List.of(each.position, "", source.getString(4)));
                        rows.add(values.toArray());
                    }
                }));
    }

    /** @param position counts from 1, and is 0 for the result of a scalar function */
    private record Parameter(String name, long type, int position, boolean isResult) {}

    private static List<Parameter> parametersOf(ResultSet function) throws SQLException {
        List<String> names = texts(function.getArray("proargnames"));
        List<String> modes = texts(function.getArray("proargmodes"));
        List<Parameter> parameters = new ArrayList<>();
        if (modes.isEmpty()) {
            parameters.add(new Parameter("returnValue", function.getLong("prorettype"), 0, true));
        }
        List<String> types = modes.isEmpty()
                ? Stream.of(function.getString(9).split(" ", -1)).filter(oid -> !oid.isEmpty()).toList()
                : texts(function.getArray("proallargtypes"));
        for (int i = 0; i < types.size(); i++) {
            parameters.add(new Parameter(names.isEmpty() ? "$" + (i + 1) : names.get(i), Long.parseLong(types.get(i)),
                    i + 1, !modes.isEmpty() && modes.get(i).equals("t")));
        }
        return parameters;
    }

    private static List<String> texts(@Nullable Array array) throws SQLException {
        return array == null ? List.of() : Stream.of((Object[]) array.getArray()).map(String::valueOf).toList();
    }
}
