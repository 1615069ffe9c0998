package io.nokv.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.avatica.AvaticaStatement;
import org.apache.calcite.avatica.ColumnMetaData;
import org.apache.calcite.avatica.Meta;

/** The columns of a result, as pgJDBC describes them. */
final class PostgresResultSetMetaData extends NokvResultSetMetaData {
    private final List<ColumnMetaData> columns;

    PostgresResultSetMetaData(AvaticaStatement statement, Meta.Signature signature) {
        super(statement, signature);
        columns = signature.columns;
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
        return Objects.requireNonNullElse(super.getTableName(column), "");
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
