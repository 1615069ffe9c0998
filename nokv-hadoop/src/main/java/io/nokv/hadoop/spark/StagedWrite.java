package io.nokv.hadoop.spark;

import io.nokv.fsmeta.api.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DataWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.DecimalType;
import org.jspecify.annotations.Nullable;

/**
 * An atomic write. Its tasks fill the staging table of a lease, and one transaction of the driver publishes the rows of the attempts that Spark reports.
 * If that does not happen, the end of the lease drops the table.
 */
final class StagedWrite implements BatchWrite {
    private static final String ATTEMPT = "nokv_attempt";
    private static final int MAX_LISTED_ATTEMPTS = 1_000;

    enum Mode {
        CREATE, APPEND("INSERT"), OVERWRITE("INSERT", "TRUNCATE"), REPLACE("INSERT", "TRUNCATE");

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        final List<String> privileges;

        Mode(String... privileges) {
            this.privileges = List.of(privileges);
        }

        boolean truncates() {
            return this == OVERWRITE || this == REPLACE;
        }
    }

    final TableName table;
    final List<SqlColumn> columns;
    private final CatalogOptions options;
    private final Mode mode;
    private final QueryVersions versions;
    /** The query that computes the rows. */
    private QueryVersions.@Nullable Query source;
    private @Nullable Lease lease;
    private volatile boolean hasEnded;
    /** Whether a COMMIT has failed in a way that leaves its outcome open. */
    private boolean mayHaveCommitted;

    StagedWrite(QueryVersions versions, TableName table, List<SqlColumn> columns, Mode mode) {
        if (table.isBuiltIn()) {
            throw new UnsupportedOperationException("the Spark catalog cannot write the built-in table " + table
                    + "; write files through a nokv:// URL");
        }
        this.versions = versions;
        this.options = versions.options;
        this.table = table;
        this.columns = columns;
        this.mode = mode;
    }

    /** Returns a builder of {@code plain}, or of {@code truncating} if Spark requests an overwrite. */
    static WriteBuilder builder(StagedWrite plain, StagedWrite truncating) {
        return new SupportsTruncate() {
            @Override
            public WriteBuilder truncate() {
                return builder(truncating, truncating);
            }

            @Override
            public Write build() {
                plain.source = plain.versions.current();
                return new Write() {
                    @Override
                    public BatchWrite toBatch() {
                        return plain;
                    }

                    @Override
                    public String toString() {
                        return plain.toString();
                    }
                };
            }
        };
    }

    boolean hasBegun() {
        return lease != null;
    }

    /** Takes the lease, creates its staging table, and returns that table's name. */
    String begin() {
        String definitions = columns.stream()
                .map(column -> mode == Mode.CREATE
                        ? column.definition()
                        : Sql.name(column.name()) + " " + column.wireSql())
                .collect(Collectors.joining(", "));
        requirePrivileges();
        try {
            Lease taken = Lease.acquire(options, table.mount(), null, SparkSession.active().sparkContext());
            lease = taken;
            options.servers().call(table.mount(), connection -> Sql.execute(connection,
                    "CREATE TABLE IF NOT EXISTS " + taken.stagingTable() + " (" + definitions + ", " + ATTEMPT
                            + " bigint)"));
            return taken.stagingTable();
        } catch (SQLException e) {
            hasEnded = true;
            throw Sql.failure("create a staging table to write table " + table, Sql.NO_PRIVILEGE.equals(e.getSQLState())
                    ? new SQLException("the user lacks the privilege CREATE on mount " + table.mount(),
                            Sql.NO_PRIVILEGE, e)
                    : e);
        } finally {
            Lease kept = lease;
            if (kept != null) {
                Lease.inBackground(() -> kept.keepWhile(() -> !hasEnded));
            }
        }
    }

    /** Checks before the job what the server checks after it. */
    private void requirePrivileges() {
        try {
            options.servers().call(table.mount(), connection -> {
                for (String privilege : mode.privileges) {
                    table.require(connection, privilege);
                }
                return true;
            });
        } catch (SQLException e) {
            throw Sql.failure("write table " + table, e);
        }
    }

    @Override
    public DataWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
        return new StagingWriter.Factory(options.servers(), table.mount(), begin(), columns, options.maxWriteBytes());
    }

    @Override
    public boolean useCommitCoordinator() {
        return false;
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
        List<StagingWriter.Staged> tasks = Stream.of(messages).map(StagingWriter.Staged.class::cast).toList();
        try {
            StagingWriter.requireWithinLimit(tasks.stream().mapToLong(StagingWriter.Staged::bytes).sum(),
                    options.maxWriteBytes());
            String read = checksumAsRead();
            options.servers().call(table.mount(), connection -> {
                // Copying the rows can take longer than the timeout.
                connection.setNetworkTimeout(Runnable::run, 0);
                publish(connection, Objects.requireNonNull(lease), tasks, read);
                return true;
            });
        } catch (SQLException e) {
            throw Sql.failure(mayHaveCommitted
                    ? "tell whether the write to table " + table
                            + " has committed; check the table before you repeat it"
                    : "write table " + table + ", which is unchanged", e);
        } finally {
            hasEnded = true;
        }
    }

    /** Returns the checksum of the rows from which an overwrite was computed, or null if it does not read its own table. */
    private @Nullable String checksumAsRead() throws SQLException {
        if (!mode.truncates() || source == null || !source.readsLatest(table)) {
            return null;
        }
        long version = source.versionOf(table.mount(), null).number();
        return options.servers().call(table.mount(), connection -> {
            connection.setNetworkTimeout(Runnable::run, 0);
            Sql.pin(connection, version);
            requireUnroundedNumbers(connection);
            return checksum(connection);
        });
    }

    /** Fails if Spark reads one of the table's numbers rounded, because the overwrite would replace the exact value. */
    private void requireUnroundedNumbers(Connection connection) throws SQLException {
        for (SqlColumn column : columns) {
            if (!column.isExact() && column.element() instanceof DecimalType type) {
                String name = Sql.name(column.name());
                if (!Sql.values(connection, "SELECT 1 FROM " + table.sql() + " WHERE " + name + " <> " + name
                        + "::numeric(1000, " + type.scale() + ")" + (column.isArray() ? "[]" : "") + " LIMIT 1")
                        .isEmpty()) {
                    throw new SQLException("Spark rounds the values of its column " + column.name() + " to "
                            + type.scale()
                            + " decimal places; give the column a precision and a scale, or write another table",
                            "22003");
                }
            }
        }
    }

    /** Fails if a column would round a staged timestamp. Spark's types have no precision, so only the values show that. */
    private void requireUnroundedTimes(Connection connection, String staging) throws SQLException {
        for (SqlColumn column : columns) {
            String name = Sql.name(column.name());
            if (column.sqlType().startsWith("timestamp(") && !Sql.values(connection,
                    "SELECT 1 FROM " + staging + " WHERE " + name + " <> " + name + "::" + column.sqlType()
                            + " LIMIT 1")
                    .isEmpty()) {
                throw new SQLException("its column " + column.name() + " of type " + column.sqlType()
                        + " would round the new values; round them, alter the column, or drop the table first",
                        "22003");
            }
        }
    }

    /** Returns the number of the table's rows, and the sum of their 64-bit hashes. It includes the columns that were added during the job. */
    private String checksum(Connection connection) throws SQLException {
        return Sql.values(connection, "SELECT concat(count(*), ' ', sum(hashtextextended(ROW("
                + table.columnNames(connection).stream().map(Sql::name).collect(Collectors.joining(", "))
                + ")::text, 0)::numeric)) FROM " + table.sql()).get(0);
    }

    /** It may run again, because the transaction removes the staging table, and so commits at most once. */
    private void publish(Connection connection, Lease held, List<StagingWriter.Staged> tasks, @Nullable String read)
            throws SQLException {
        String staging = held.stagingTable();
        Sql.execute(connection, "BEGIN ISOLATION LEVEL READ COMMITTED");
        try {
            // No straggling attempt can add rows from here on.
            Sql.execute(connection, "LOCK TABLE " + staging + " IN ACCESS EXCLUSIVE MODE");
        } catch (SQLException e) {
            if (!Sql.NO_TABLE.equals(e.getSQLState())) {
                throw e;
            }
            Sql.execute(connection, "ROLLBACK");
            // The server drops the table only after the lease has ended.
            if (mayHaveCommitted && held.renew(connection)) {
                return;
            }
            throw new SQLException("its lease " + held.id() + " has expired or was ended", Sql.NO_TABLE, e);
        }
        keepOnly(connection, staging, tasks);
        if (mode == Mode.CREATE) {
            Sql.execute(connection, "ALTER TABLE " + staging + " DROP COLUMN " + ATTEMPT);
            Sql.execute(connection, "ALTER TABLE " + staging + " RENAME TO " + Sql.name(table.name()));
        } else {
            if (read != null) {
                Sql.execute(connection, "LOCK TABLE " + table.sql() + " IN ACCESS EXCLUSIVE MODE");
                if (!checksum(connection).equals(read)) {
                    // With 40001 the publication would be retried, although only a new job can succeed.
                    throw new SQLException(
                            "another session has changed its rows after this job read them; run the job again",
                            "55000");
                }
            }
            if (mode == Mode.REPLACE) {
                requireUnroundedTimes(connection, staging);
            }
            if (mode.truncates()) {
                Sql.execute(connection, "TRUNCATE " + table.exact(connection).sql());
            }
            if (tasks.stream().anyMatch(task -> task.rows() > 0)) {
                Sql.execute(connection, insert(staging, tasks));
            }
            Sql.execute(connection, "DROP TABLE " + staging);
        }
        try {
            Sql.execute(connection, "COMMIT");
        } catch (SQLException e) {
            mayHaveCommitted |= e.getSQLState() == null || e.getSQLState().matches("08...|57...|58...|XX...");
            throw e;
        }
    }

    /** Deletes the rows of failed and speculative attempts. */
    private static void keepOnly(Connection connection, String staging, List<StagingWriter.Staged> tasks)
            throws SQLException {
        long expected = tasks.stream().mapToLong(StagingWriter.Staged::rows).sum();
        long rows = Long.parseLong(
                Sql.values(connection, "SELECT estimated_rows FROM TABLE_RANGES(" + Sql.literal(staging) + ", 1)")
                        .get(0));
        if (rows != expected) {
            Set<String> reported = tasks.stream().map(task -> Long.toString(task.attempt()))
                    .collect(Collectors.toSet());
            List<String> others = Sql.values(connection, "SELECT DISTINCT " + ATTEMPT + " FROM " + staging).stream()
                    .filter(attempt -> !reported.contains(attempt)).toList();
            for (int from = 0; from < others.size(); from += MAX_LISTED_ATTEMPTS) {
                rows -= Sql.execute(connection, "DELETE FROM " + staging + " WHERE " + ATTEMPT + " IN ("
                        + String.join(", ", others.subList(from, Math.min(others.size(), from + MAX_LISTED_ATTEMPTS)))
                        + ")");
            }
        }
        if (rows != expected) {
            throw new SQLException("the tasks have written " + expected + " rows, but " + staging + " has " + rows,
                    "55000");
        }
    }

    /** Returns the INSERT of the staged rows. It omits the columns for which they request the computed default. */
    private String insert(String staging, List<StagingWriter.Staged> tasks) throws SQLException {
        BitSet given = new BitSet();
        BitSet computed = new BitSet();
        tasks.forEach(task -> {
            given.or(task.given());
            computed.or(task.computed());
        });
        List<SqlColumn> listed = given.stream().mapToObj(columns::get).toList();
        computed.and(given);
        if (!computed.isEmpty()) {
            throw new SQLException(
                    "only some rows have a value for the column " + columns.get(computed.nextSetBit(0)).name()
                            + ", whose default is computed; write the other rows separately",
                    "0A000");
        }
        if (listed.isEmpty()) {
            throw new SQLException("all columns have computed defaults; supply a value for one of them", "0A000");
        }
        return "INSERT INTO " + table.sql() + " ("
                + listed.stream().map(column -> Sql.name(column.name())).collect(Collectors.joining(", "))
                + ") SELECT " + listed.stream().map(SqlColumn::fromWire).collect(Collectors.joining(", "))
                + " FROM " + staging;
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
        hasEnded = true;
    }

    @Override
    public String toString() {
        return mode + " " + table;
    }
}
