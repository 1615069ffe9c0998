package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the plans that a prepared statement gets for the types of its bound values. */
@Tag(Tier.SYSTEM)
class ParameterPlansTest {
    private final EndpointFixture fixture = new EndpointFixture();
    private final Connection connection;
    private final Statement statement;

    ParameterPlansTest() throws SQLException {
        connection = fixture.connect(Way.OURS);
        statement = connection.createStatement();
    }

    @AfterEach
    void stop() throws SQLException {
        try (fixture) {
            connection.close();
        }
    }

    private static List<String> firstColumn(ResultSet rows) throws SQLException {
        List<String> values = new ArrayList<>();
        try (rows) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    private String series(String arguments, Object... values) throws SQLException {
        try (PreparedStatement query = connection
                .prepareStatement("SELECT n::text FROM generate_series(" + arguments + ") n")) {
            for (int i = 0; i < values.length; i++) {
                query.setObject(i + 1, values[i]);
            }
            return String.join(" ", firstColumn(query.executeQuery()));
        }
    }

    @Test
    void aSeriesDoesNotRoundItsParameters() throws SQLException {
        BigDecimal fraction = new BigDecimal("1.5");
        assertEquals("1.5 2.5 3.5", series("?, ?, ?", fraction, 4, 1));
        assertEquals("1 2.5 4.0", series("?, ?, ?", 1, 4, fraction));
        assertEquals("1", series("1, ?", fraction));
        assertEquals("1 2 3", series("?, ?", 1.0, 3.0));
        assertThrows(SQLDataException.class, () -> series("?, ?", 1.5, 3.5));
    }

    @Test
    void aSeriesAcceptsTimestampParameters() throws SQLException {
        OffsetDateTime first = OffsetDateTime.parse("2026-01-01T00:00:00Z");
        statement.execute("SET TIME ZONE 'UTC'");
        assertEquals("2026-01-01 00:00:00+00 2026-01-02 00:00:00+00",
                series("?, ?, ?", first, first.plusDays(1), "1 day"));
    }

    @Test
    void aSeriesWithAPositionalStepOfNullIsEmpty() throws SQLException {
        assertEquals("", series("?, ?, ?", 1, 3, null));
        assertEquals("", series("1, 3, NULL"));
        assertEquals("1 2 3", series("first => 1, last => 3, step => NULL"));
    }
}
