package io.nokv.sql.parse;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeTransforms;

/** Functions of PostgreSQL's catalog, which its clients call in their questions about tables. */
final class CatalogFunctions {
    private static final Map<SqlTypeName, List<String>> BY_RESULT = Map.of(SqlTypeName.BOOLEAN,
            List.of("PG_TABLE_IS_VISIBLE", "PG_TYPE_IS_VISIBLE", "PG_FUNCTION_IS_VISIBLE", "PG_OPERATOR_IS_VISIBLE",
                    "PG_RELATION_IS_PUBLISHABLE", "PG_IS_IN_RECOVERY", "PG_IS_OTHER_TEMP_SCHEMA",
                    "HAS_TABLE_PRIVILEGE", "HAS_SCHEMA_PRIVILEGE",
                    "HAS_DATABASE_PRIVILEGE", "HAS_COLUMN_PRIVILEGE", "HAS_ANY_COLUMN_PRIVILEGE"),
            SqlTypeName.VARCHAR,
            List.of("PG_GET_USERBYID", "FORMAT_TYPE", "PG_GET_EXPR", "PG_ENCODING_TO_CHAR", "OBJ_DESCRIPTION",
                    "SHOBJ_DESCRIPTION", "COL_DESCRIPTION", "PG_GET_INDEXDEF", "PG_GET_CONSTRAINTDEF",
                    "PG_GET_VIEWDEF", "PG_GET_TRIGGERDEF", "PG_GET_FUNCTION_RESULT", "PG_GET_FUNCTION_ARGUMENTS",
                    "PG_GET_FUNCTION_IDENTITY_ARGUMENTS", "PG_GET_STATISTICSOBJDEF_COLUMNS", "PG_GET_PARTKEYDEF",
                    "CURRENT_SCHEMA", "CURRENT_SETTING",
                    "QUOTE_IDENT", "FORMAT", "PG_SIZE_PRETTY",
                    "PG_VERSION", "CURRENT_DATABASE", "CURRENT_SCHEMAS",
                    CatalogNames.CLASS_NAME, CatalogNames.TYPE_NAME,
                    CatalogNames.SCHEMA_NAME, CatalogNames.PROCEDURE_NAME),
            SqlTypeName.INTEGER, List.of(CatalogNames.CLASS_OID, CatalogNames.TYPE_OID),
            SqlTypeName.BIGINT, List.of("PG_TABLE_SIZE", "PG_TOTAL_RELATION_SIZE", "PG_RELATION_SIZE",
                    "PG_INDEXES_SIZE", "PG_DATABASE_SIZE", "PG_STAT_GET_NUMSCANS"));

    /** What they say is known when a statement runs. */
    private static final Set<String> OF_SESSION = Set.of("CURRENT_DATABASE", "CURRENT_SETTING");

    private CatalogFunctions() {}

    static boolean has(String name) {
        return BY_RESULT.values().stream().anyMatch(names -> names.contains(name.toUpperCase(Locale.ROOT)));
    }

    static List<SqlOperator> all() {
        List<SqlOperator> all = new ArrayList<>();
        BY_RESULT.forEach((type, names) -> names.forEach(name -> all.add(function(name, type))));
        return all;
    }

    /** Takes whatever PostgreSQL would convert: OIDs come as texts too. */
    private static SqlFunction function(String name, SqlTypeName result) {
        return new SqlFunction(name, SqlKind.OTHER_FUNCTION,
                ReturnTypes.explicit(result).andThen(SqlTypeTransforms.FORCE_NULLABLE), (binding, _, types) -> {
                    RelDataType text = binding.getTypeFactory().createSqlType(SqlTypeName.VARCHAR);
                    for (int i = 0; i < types.length; i++) {
                        types[i] = binding.getTypeFactory().createTypeWithNullability(text, true);
                    }
                }, OperandTypes.VARIADIC, SqlFunctionCategory.USER_DEFINED_FUNCTION) {
            @Override
            public boolean isDynamicFunction() {
                return OF_SESSION.contains(getName());
            }
        };
    }
}
