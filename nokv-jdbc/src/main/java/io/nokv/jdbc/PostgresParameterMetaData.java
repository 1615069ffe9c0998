package io.nokv.jdbc;

import java.sql.ParameterMetaData;
import java.sql.SQLException;
import java.util.List;
import org.apache.calcite.avatica.AvaticaParameter;

/** The parameters of a prepared statement, as pgJDBC describes them. */
final class PostgresParameterMetaData implements ParameterMetaData {
    /** The server names a parameter with its PostgreSQL type, as in {@code ?1::int4}. */
    private static final String CAST = "::";

    private final List<AvaticaParameter> parameters;

    PostgresParameterMetaData(List<AvaticaParameter> parameters) {
        this.parameters = parameters;
    }

    private AvaticaParameter parameter(int index) throws SQLException {
        RefusingPreparedStatement.requireParameter(index, parameters.size());
        return parameters.get(index - 1);
    }

    @Override
    public int getParameterCount() {
        return parameters.size();
    }

    @Override
    public String getParameterTypeName(int index) throws SQLException {
        String name = parameter(index).name;
        return name.substring(name.indexOf(CAST) + CAST.length());
    }

    @Override
    public int getParameterType(int index) throws SQLException {
        return TextType.named(getParameterTypeName(index)).jdbcType;
    }

    @Override
    public String getParameterClassName(int index) throws SQLException {
        return TextType.named(getParameterTypeName(index)).javaClass.getName();
    }

    @Override
    public boolean isSigned(int index) throws SQLException {
        return new TypeTraits(getParameterTypeName(index), TypeTraits.NO_MODIFIER).isSigned();
    }

    @Override
    public int isNullable(int index) throws SQLException {
        parameter(index);
        return parameterNullableUnknown;
    }

    @Override
    public int getPrecision(int index) throws SQLException {
        return parameter(index).precision;
    }

    @Override
    public int getScale(int index) throws SQLException {
        return parameter(index).scale;
    }

    @Override
    public int getParameterMode(int index) throws SQLException {
        parameter(index);
        return parameterModeIn;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!isWrapperFor(type)) {
            throw Errors.of("HY000", 0, "the description of parameters does not implement " + type, null);
        }
        return type.cast(this);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type != null && type.isInstance(this);
    }
}
