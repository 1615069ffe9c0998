package io.nokv.system.expressions;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.type.DataType;
import io.nokv.system.clients.Login;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** A session of NoKV's JDBC driver, whose results are converted to PostgreSQL's types and text. */
final class JdbcClient implements AutoCloseable {
    private static final Map<String, Function<String, Object>> CLASSES = Map.of("bool", Boolean::valueOf, "int4",
            Integer::valueOf, "int8",
            Long::valueOf, "numeric", BigDecimal::new, "float8", Double::valueOf, "text", text -> text, "bytea",
            text -> parse(Column.Type.VARBINARY, text), "date",
            text -> LocalDate.ofEpochDay((Integer) parse(Column.Type.DATE, text)), "time",
            text -> LocalTime.ofNanoOfDay(
                    new BigDecimal(parse(Column.Type.TIME, text).toString()).movePointRight(6).longValueExact()));

    private final Connection connection;
    private final ZoneId zone;
    private final Map<String, DataType> typesByName = new HashMap<>();

    JdbcClient(int port, String zone, Login login) throws SQLException {
        this.connection = DriverManager
                .getConnection("jdbc:nokv://127.0.0.1:" + port + "?timeZone=" + zone,
                        login.user(), Login.PASSWORD);
        this.zone = ZoneId.of(zone);
    }

    /** Returns whether a parameter declares the type by its Java class. Others are sent as text and cast. */
    static boolean hasClass(ExpressionGrammar.SqlType type) {
        return CLASSES.containsKey(type.name());
    }

    private static Object parse(Column.Type type, String text) {
        return DataTypes.of(type).parse(text, ZoneOffset.UTC);
    }

    Result run(Node.Sql sql) {
        try (PreparedStatement statement = connection.prepareStatement(sql.nokv().replaceAll("\\$\\d+", "?"))) {
            int index = 0;
            for (Node.Parameter parameter : sql.parameters()) {
                index++;
                if (parameter.value() == null) {
                    statement.setNull(index, Types.NULL);
                } else {
                    statement.setObject(index,
                            parameter.declared()
                                    ? CLASSES.get(parameter.type().name()).apply(parameter.value())
                                    : parameter.value());
                }
            }
            try (ResultSet rows = statement.executeQuery()) {
                return read(rows);
            }
        } catch (SQLException e) {
            return Result.failure(String.valueOf(e.getSQLState()), e.getMessage());
        }
    }

    private Result read(ResultSet result) throws SQLException {
        ResultSetMetaData metadata = result.getMetaData();
        List<DataType> types = new ArrayList<>();
        for (int i = 1; i <= metadata.getColumnCount(); i++) {
            types.add(typeNamed(metadata.getColumnTypeName(i)));
        }
        List<List<String>> rows = new ArrayList<>();
        while (result.next()) {
            List<String> row = new ArrayList<>();
            for (DataType type : types) {
                row.add(text(result, row.size() + 1, type));
            }
            rows.add(row);
        }
        return new Result(types.stream().map(DataType::oid).toList(), List.of(), rows, null, null);
    }

    private DataType typeNamed(String name) throws SQLException {
        if (!typesByName.containsKey(name)) {
            try (PreparedStatement lookup = connection.prepareStatement("SELECT oid FROM pg_type WHERE typname = ?")) {
                lookup.setString(1, name);
                try (ResultSet oid = lookup.executeQuery()) {
                    if (!oid.next()) {
                        throw new AssertionError("pg_type lacks the reported type " + name);
                    }
                    typesByName.put(name, Objects.requireNonNull(DataTypes.ofOid(oid.getInt(1)), name));
                }
            }
        }
        return typesByName.get(name);
    }

    private String text(ResultSet result, int column, DataType type) throws SQLException {
        Object value = result.getObject(column);
        if (value == null) {
            return null;
        }
        return switch (type.id()) {
            case DATE -> type.format((int) result.getObject(column, LocalDate.class).toEpochDay(), zone);
            case TIME -> type.format(TimeValues.time(result.getObject(column, LocalTime.class).toNanoOfDay()), zone);
            case TIMESTAMP -> {
                Instant time = result.getObject(column, Instant.class);
                yield type.format(TimeValues.timestamp(time.getEpochSecond() * 1_000, time.getNano()), zone);
            }
            case BOOLEAN, DOUBLE, DECIMAL, VARBINARY -> type.format(value, zone);
            default -> result.getString(column);
        };
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
