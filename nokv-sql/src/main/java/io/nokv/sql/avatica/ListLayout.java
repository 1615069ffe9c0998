package io.nokv.sql.avatica;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.MetaImpl;

/** The columns of the responses to {@link MetadataCalls}. A column without a Java type is a string. */
enum ListLayout {
    CATALOGS("TABLE_CAT"),
    SCHEMAS("TABLE_SCHEM TABLE_CATALOG"),
    TABLE_TYPES("TABLE_TYPE"),
    TABLES("TABLE_CAT TABLE_SCHEM TABLE_NAME TABLE_TYPE REMARKS TYPE_CAT TYPE_SCHEM TYPE_NAME "
            + "SELF_REFERENCING_COL_NAME REF_GENERATION"),
    COLUMNS("TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME DATA_TYPE:int TYPE_NAME "
            + "COLUMN_SIZE:Integer BUFFER_LENGTH:Integer DECIMAL_DIGITS:Integer "
            + "NUM_PREC_RADIX:Integer NULLABLE:int REMARKS COLUMN_DEF SQL_DATA_TYPE:Integer "
            + "SQL_DATETIME_SUB:Integer CHAR_OCTET_LENGTH:Integer ORDINAL_POSITION:int IS_NULLABLE "
            + "SCOPE_CATALOG SCOPE_SCHEMA SCOPE_TABLE SOURCE_DATA_TYPE:Short IS_AUTOINCREMENT "
            + "IS_GENERATEDCOLUMN"),
    PSEUDO_COLUMNS("TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME DATA_TYPE:int COLUMN_SIZE:Integer "
            + "DECIMAL_DIGITS:Integer NUM_PREC_RADIX:Integer COLUMN_USAGE REMARKS "
            + "CHAR_OCTET_LENGTH:Integer IS_NULLABLE TYPE_NAME"),
    PRIMARY_KEYS("TABLE_CAT TABLE_SCHEM TABLE_NAME COLUMN_NAME KEY_SEQ:short PK_NAME"),
    FOREIGN_KEYS("PKTABLE_CAT PKTABLE_SCHEM PKTABLE_NAME PKCOLUMN_NAME FKTABLE_CAT FKTABLE_SCHEM "
            + "FKTABLE_NAME FKCOLUMN_NAME KEY_SEQ:short UPDATE_RULE:short DELETE_RULE:short FK_NAME "
            + "PK_NAME DEFERRABILITY:short"),
    INDEXES("TABLE_CAT TABLE_SCHEM TABLE_NAME NON_UNIQUE:boolean INDEX_QUALIFIER INDEX_NAME "
            + "TYPE:short ORDINAL_POSITION:short COLUMN_NAME ASC_OR_DESC CARDINALITY:long PAGES:long "
            + "FILTER_CONDITION"),
    FUNCTIONS("FUNCTION_CAT FUNCTION_SCHEM FUNCTION_NAME REMARKS FUNCTION_TYPE:short SPECIFIC_NAME"),
    TYPES("TYPE_NAME DATA_TYPE:int PRECISION:Integer LITERAL_PREFIX LITERAL_SUFFIX CREATE_PARAMS "
            + "NULLABLE:short CASE_SENSITIVE:boolean SEARCHABLE:short UNSIGNED_ATTRIBUTE:boolean "
            + "FIXED_PREC_SCALE:boolean AUTO_INCREMENT:boolean LOCAL_TYPE_NAME MINIMUM_SCALE:Short "
            + "MAXIMUM_SCALE:Short SQL_DATA_TYPE:Integer SQL_DATETIME_SUB:Integer "
            + "NUM_PREC_RADIX:Integer"),
    /** The fields of the driver's {@code SessionStatus}. */
    STATUS("AUTO_COMMIT:boolean IN_TRANSACTION:boolean HAS_OBJECTS:boolean ZONE SETTINGS"),
    TEXT_VALUE("VALUE"), BOOLEAN_VALUE("VALUE:boolean");

    private final String columns;

    ListLayout(String columns) {
        this.columns = columns;
    }

    List<ColumnMetaData> columns() {
        List<ColumnMetaData> all = new ArrayList<>();
        for (String column : columns.split(" ", -1)) {
            String[] parts = column.split(":", -1);
            Class<?> type = parts.length == 1 ? String.class : javaType(parts[1]);
            all.add(MetaImpl.columnMetaData(parts[0], all.size(), type, !type.isPrimitive()));
        }
        return all;
    }

    private static Class<?> javaType(String name) {
        return switch (name) {
            case "Integer" -> Integer.class;
            case "Short" -> Short.class;
            default -> Objects.requireNonNull(Class.forPrimitiveName(name), name);
        };
    }
}
