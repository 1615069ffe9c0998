package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.adapter.jdbc.JdbcSchema;
import org.apache.calcite.jdbc.CalciteConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Apache Calcite as a federation over the driver: it writes SQL for us and leaves the work to the server. */
@Tag(Tier.SYSTEM)
class CalciteAdapterTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static List<String> lines(ResultSet r) throws SQLException {
        List<String> out = new ArrayList<>();
        while (r.next()) {
            StringBuilder line = new StringBuilder(r.getString(1));
            for (int i = 2; i <= r.getMetaData().getColumnCount(); i++) {
                line.append('|').append(r.getString(i));
            }
            out.add(line.toString());
        }
        return out;
    }

    @Test
    void queriesArePushedDown() throws SQLException {
        try (HikariDataSource source = new HikariDataSource();
                Connection c = DriverManager.getConnection("jdbc:calcite:lex=MYSQL_ANSI;timeZone=UTC");
                Statement s = c.createStatement()) {
            source.setJdbcUrl(SERVER.url());
            var root = c.unwrap(CalciteConnection.class).getRootSchema();
            root.add("files", JdbcSchema.create(root, "files", source, null, "NOKV"));
            String join = "SELECT e.name, i.size FROM files.entries e JOIN files.inodes i ON e.mount = i.mount "
                    + "AND e.inode = i.inode WHERE e.type = 'FILE' AND i.size > 10 ORDER BY i.size DESC";
            assertEquals(List.of("c|300", "b|20"), lines(s.executeQuery(join)));
            String plan = String.join("\n", lines(s.executeQuery("EXPLAIN PLAN FOR " + join)));
            assertTrue(plan.contains("JdbcJoin") && !plan.contains("EnumerableHashJoin"), plan);
            String group = "SELECT type, count(*), sum(size) FROM files.entries WHERE name LIKE '_' GROUP BY type LIMIT 5";
            assertEquals(List.of("FILE|3|321"), lines(s.executeQuery(group)));
            String groupPlan = String.join("\n", lines(s.executeQuery("EXPLAIN PLAN FOR " + group)));
            assertTrue(groupPlan.contains("JdbcAggregate"), groupPlan);
            try (PreparedStatement p = c.prepareStatement(
                    "SELECT name, mtime, mode FROM files.entries WHERE mtime >= ? AND mtime < TIMESTAMP '2026-03-01 00:00:00'")) {
                p.setTimestamp(1, Timestamp.valueOf("2026-02-01 00:00:00"));
                assertEquals(List.of("b|2026-02-02 12:30:00.000|384"), lines(p.executeQuery()));
            }
        }
    }
}
