package io.nokv.benchmark.sql;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Iterator;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** The statements with which the benchmarks of tables prepare a database. */
final class TableCommands {
    private static final int CHUNK_CHARS = 1 << 16;

    private TableCommands() {}

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static void copy(Connection connection, String target, int count, LongFunction<String> line) throws SQLException {
        copy(connection, target, LongStream.range(0, count).mapToObj(line));
    }

    static void copy(Connection connection, String target, Stream<String> lines) throws SQLException {
        CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY " + target + " FROM STDIN");
        StringBuilder chunk = new StringBuilder();
        for (Iterator<String> each = lines.iterator(); each.hasNext();) {
            chunk.append(each.next()).append('\n');
            if (chunk.length() >= CHUNK_CHARS || !each.hasNext()) {
                byte[] bytes = chunk.toString().getBytes(StandardCharsets.UTF_8);
                copy.writeToCopy(bytes, 0, bytes.length);
                chunk.setLength(0);
            }
        }
        copy.endCopy();
    }
}
