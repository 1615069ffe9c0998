package io.nokv.server.releases;

import io.nokv.server.config.ConfigFile;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Runs {@link SqlScript}s through JDBC, with the current classes or, as a program, with those of a release. */
final class SqlRunner {
    /** The URL that stands for a new database in the memory of the running process. */
    static final String EMBEDDED = "embedded";
    static final String DONE = "done";
    private static final Pattern PARAMETER = Pattern.compile("[ (,=]\\?(?! ?'|[|&])");
    private static final AtomicInteger DATABASES = new AtomicInteger();

    private SqlRunner() {}

    /**
     * Reads URLs from the standard input. For each, runs the script in the file {@code arguments[0]}, and writes the
     * results into it. The file {@code arguments[1]} configures the embedded databases.
     */
    public static void main(String[] arguments) throws IOException, SQLException {
        Path file = Path.of(arguments[0]);
        DatabaseOptions options = DatabaseOptions.of(ConfigFile.find(Path.of(arguments[1]), file.getParent()));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String url = in.readLine(); url != null; url = in.readLine()) {
            Files.write(file, run(url, SqlScript.parse(Files.readAllLines(file)).getFirst(), options).lines());
            System.out.println(DONE);
        }
    }

    /** Returns the script with the results of the database at {@code url}. The result of an error includes its message. */
    static SqlScript run(String url, SqlScript script) throws SQLException {
        return run(url, script, DatabaseOptions.defaults());
    }

    private static SqlScript run(String url, SqlScript script, DatabaseOptions options) throws SQLException {
        if (url.equals(EMBEDDED)) {
            String name = "corpus" + DATABASES.incrementAndGet();
            try (SharedDatabases.Lease lease = SharedDatabases.inMemory(name, options)) {
                SampleTree.plant(lease.database().namespace());
                return run("jdbc:nokv:mem:" + name + ";mount=" + SampleTree.MOUNT, script);
            }
        }
        List<SqlScript.Step> steps = new ArrayList<>();
        try (Connection shared = connect(url, script.mode())) {
            for (SqlScript.Step step : script.steps()) {
                if (script.mode() != SqlScript.Mode.SESSION
                        && step.sql().startsWith("SET idle_in_transaction_session_timeout")) {
                    // The timeout can end the session before the rollback arrives.
                    try (Connection own = connect(url, script.mode())) {
                        steps.add(new SqlScript.Step(step.sql(), answer(own, step.sql())));
                    }
                    continue;
                }
                steps.add(new SqlScript.Step(step.sql(), answer(shared, step.sql())));
                if (script.mode() != SqlScript.Mode.SESSION) {
                    shared.rollback();
                }
            }
        }
        return script.with(steps);
    }

    private static Connection connect(String url, SqlScript.Mode mode) throws SQLException {
        Properties properties = new Properties();
        if (mode == SqlScript.Mode.POSTGRES) {
            properties.setProperty("user", "nokv");
        } else {
            properties.setProperty("timeZone", "UTC");
            properties.setProperty("compatibility", "postgresql");
        }
        Connection connection = DriverManager.getConnection(url, properties);
        if (mode == SqlScript.Mode.POSTGRES) {
            // The driver starts the session in the JVM's zone.
            try (Statement statement = connection.createStatement()) {
                statement.execute("SET TimeZone = 'UTC'");
            }
        }
        connection.setAutoCommit(mode == SqlScript.Mode.SESSION);
        return connection;
    }

    private static String answer(Connection connection, String sql) {
        try {
            if (PARAMETER.matcher(sql).find()) {
                try (PreparedStatement statement = connection.prepareStatement(sql)) {
                    return "? " + statement.getParameterMetaData().getParameterCount();
                }
            }
            try (Statement statement = connection.createStatement()) {
                // The tests of a release include statements that never end.
                statement.setQueryTimeout(Integer.getInteger("nokv.timeoutSeconds", 0));
                return statement.execute(sql)
                        ? SqlAnswers.of(statement.getResultSet())
                        : "= " + statement.getUpdateCount();
            }
        } catch (SQLException e) {
            return "! " + e.getSQLState() + " " + SqlScript.escape(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return "! XX000 " + SqlScript.escape(e.toString());
        }
    }
}
