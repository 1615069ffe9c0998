package io.nokv.jdbc;

import java.sql.Array;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.UUID;
import org.apache.calcite.avatica.AvaticaResultSetMetaData;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.Meta;

/** The columns of a result. */
class NokvResultSetMetaData extends AvaticaResultSetMetaData implements ResultColumns {
    private final int count;
    private final boolean hasText;

    NokvResultSetMetaData(AvaticaStatement statement, Meta.Signature signature) {
        super(statement, null, signature);
        count = signature.columns.size();
        hasText = TextType.isUsedBy(signature);
    }

    /** Describes the columns as the statement's connection requires. */
    static ResultSetMetaData of(AvaticaStatement statement, Meta.Signature signature) {
        return ((NokvConnection) statement.connection).hasPostgresMetadata() && TextType.isUsedBy(signature)
                ? new PostgresResultSetMetaData(statement, signature)
                : new NokvResultSetMetaData(statement, signature);
    }

    @Override
    public boolean hasPostgresText() {
        return hasText;
    }

    @Override
    public boolean isLocalTimestamp(int column) throws SQLException {
        return getColumnType(column) == Types.TIMESTAMP && super.isSigned(column);
    }

    static void requireColumn(int column, int count) throws SQLException {
        if (column < 1 || column > count) {
            throw new SQLException("there is no column " + column + "; the result has " + count + " column(s),"
                    + " numbered from 1", "22023");
        }
    }

    private int known(int column) throws SQLException {
        requireColumn(column, count);
        return column;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Errors.call(() -> super.unwrap(Errors.given(type, "the class to unwrap to")));
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type != null && super.isWrapperFor(type);
    }

    @Override
    public boolean isAutoIncrement(int column) throws SQLException {
        return super.isAutoIncrement(known(column));
    }

    @Override
    public boolean isCaseSensitive(int column) throws SQLException {
        return super.isCaseSensitive(known(column));
    }

    @Override
    public boolean isSearchable(int column) throws SQLException {
        return super.isSearchable(known(column));
    }

    @Override
    public boolean isCurrency(int column) throws SQLException {
        return super.isCurrency(known(column));
    }

    @Override
    public int isNullable(int column) throws SQLException {
        return super.isNullable(known(column));
    }

    @Override
    public boolean isSigned(int column) throws SQLException {
        return super.isSigned(known(column)) && getColumnType(column) != Types.TIMESTAMP;
    }

    @Override
    public int getColumnDisplaySize(int column) throws SQLException {
        return super.getColumnDisplaySize(known(column));
    }

    @Override
    public String getColumnLabel(int column) throws SQLException {
        return super.getColumnLabel(known(column));
    }

    @Override
    public String getColumnName(int column) throws SQLException {
        return super.getColumnName(known(column));
    }

    @Override
    public String getSchemaName(int column) throws SQLException {
        return super.getSchemaName(known(column));
    }

    @Override
    public int getPrecision(int column) throws SQLException {
        return super.getPrecision(known(column));
    }

    @Override
    public int getScale(int column) throws SQLException {
        return super.getScale(known(column));
    }

    @Override
    public String getTableName(int column) throws SQLException {
        return super.getTableName(known(column));
    }

    @Override
    public String getCatalogName(int column) throws SQLException {
        return super.getCatalogName(known(column));
    }

    @Override
    public int getColumnType(int column) throws SQLException {
        if (hasText) {
            return TextType.named(super.getColumnTypeName(known(column))).jdbcType;
        }
        int type = super.getColumnType(known(column));
        return type == Types.OTHER && getColumnTypeName(column).endsWith(NokvArray.TYPE_SUFFIX) ? Types.ARRAY : type;
    }

    @Override
    public String getColumnTypeName(int column) throws SQLException {
        return super.getColumnTypeName(known(column));
    }

    @Override
    public boolean isReadOnly(int column) throws SQLException {
        return super.isReadOnly(known(column));
    }

    @Override
    public boolean isWritable(int column) throws SQLException {
        return super.isWritable(known(column));
    }

    @Override
    public boolean isDefinitelyWritable(int column) throws SQLException {
        return super.isDefinitelyWritable(known(column));
    }

    @Override
    public String getColumnClassName(int column) throws SQLException {
        if (hasText) {
            return TextType.named(super.getColumnTypeName(known(column))).javaClass.getName();
        }
        if (isUuid(getColumnTypeName(column))) {
            return UUID.class.getName();
        }
        return getColumnType(column) == Types.ARRAY ? Array.class.getName() : super.getColumnClassName(column);
    }

    static boolean isUuid(String typeName) {
        return "UUID".equals(typeName);
    }
}
