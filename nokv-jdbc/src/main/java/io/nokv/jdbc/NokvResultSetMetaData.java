package io.nokv.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.avatica.AvaticaResultSetMetaData;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.Meta;

/** The columns of a result, as pgJDBC describes them. */
final class NokvResultSetMetaData extends AvaticaResultSetMetaData {
    private final List<ColumnMetaData> columns;

    NokvResultSetMetaData(AvaticaStatement statement, Meta.Signature signature) {
        super(statement, null, signature);
        columns = signature.columns;
    }

    static void requireColumn(int column, int count) throws SQLException {
        if (column < 1 || column > count) {
            throw new SQLException("there is no column " + column + "; the result has " + count + " column(s),"
                    + " numbered from 1", "22023");
        }
    }

    private int known(int column) throws SQLException {
        requireColumn(column, columns.size());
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
    public boolean isSearchable(int column) throws SQLException {
        return super.isSearchable(known(column));
    }

    @Override
    public boolean isCurrency(int column) throws SQLException {
        return super.isCurrency(known(column));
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
    public int getColumnType(int column) throws SQLException {
        return TextType.named(super.getColumnTypeName(known(column))).jdbcType;
    }

    @Override
    public boolean isDefinitelyWritable(int column) throws SQLException {
        return super.isDefinitelyWritable(known(column));
    }

    @Override
    public String getColumnClassName(int column) throws SQLException {
        return TextType.named(super.getColumnTypeName(known(column))).javaClass.getName();
    }

    private TypeTraits traits(int column) throws SQLException {
        requireColumn(column, columns.size());
        return TypeTraits.of(columns.get(column - 1));
    }

    @Override
    public boolean isCaseSensitive(int column) throws SQLException {
        return traits(column).isCaseSensitive();
    }

    @Override
    public boolean isSigned(int column) throws SQLException {
        return traits(column).isSigned();
    }

    /** Unlike pgJDBC, it reports that an outer join can make a column NULL. */
    @Override
    public int isNullable(int column) throws SQLException {
        return getTableName(column).isEmpty() ? columnNullableUnknown : super.isNullable(column);
    }

    @Override
    public String getTableName(int column) throws SQLException {
        return Objects.requireNonNullElse(super.getTableName(known(column)), "");
    }

    @Override
    public String getCatalogName(int column) throws SQLException {
        return getSchemaName(column);
    }

    @Override
    public int getColumnDisplaySize(int column) throws SQLException {
        return traits(column).displaySize();
    }

    @Override
    public int getPrecision(int column) throws SQLException {
        return traits(column).precision();
    }

    @Override
    public int getScale(int column) throws SQLException {
        return traits(column).scale();
    }

    @Override
    public String getSchemaName(int column) throws SQLException {
        requireColumn(column, columns.size());
        return "";
    }

    @Override
    public String getColumnTypeName(int column) throws SQLException {
        return isAutoIncrement(column) ? traits(column).serialName() : traits(column).name();
    }

    @Override
    public boolean isReadOnly(int column) throws SQLException {
        return !isWritable(column);
    }

    @Override
    public boolean isWritable(int column) throws SQLException {
        requireColumn(column, columns.size());
        return true;
    }
}
