package io.nokv.hadoop.spark;

import io.nokv.hadoop.SqlServers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.types.StructType;

/** A read of one table, with one partition for each of the server's ranges. */
final class TableScan implements Batch, SupportsReportStatistics {
    private static final long MIN_PARTITION_ROWS = 10_000;
    private static final long MAX_PARTITION_ROWS = 1_000_000;
    private static final int ROW_OVERHEAD_BYTES = 8;
    private static final int SAMPLE_ROWS = 1_000;

    /**
     * The pushed parts of the query.
     *
     * @param conditions each starts with AND
     * @param subtree a directory that contains all matching files; empty for the whole table
     * @param limit {@link Long#MAX_VALUE} for none
     * @param partitions 0 to choose by the number of rows
     */
    record Request(List<SqlColumn> columns, String conditions, String subtree, long limit, int partitions) {}

    private record Size(OptionalLong sizeInBytes, OptionalLong numRows) implements Statistics {}

    private final NokvTable table;
    private final QueryVersions.Query query;
    private final Request request;
    private long rows = -1;
    private long variableBytes = -1;

    TableScan(NokvTable table, QueryVersions.Query query, Request request) {
        this.table = table;
        this.query = query;
        this.request = request;
        if (table.asOf() == null) {
            query.readLatest(table.table());
        }
    }

    @Override
    public StructType readSchema() {
        return SqlColumn.schema(request.columns);
    }

    @Override
    public String description() {
        return table + (table.asOf() == null ? "" : " AS OF " + Sql.literal(table.asOf()))
                + request.conditions.replaceFirst("^ AND ", " WHERE ") + limit();
    }

    private String limit() {
        return request.limit == Long.MAX_VALUE ? "" : " LIMIT " + request.limit;
    }

    @Override
    public Batch toBatch() {
        return this;
    }

    @Override
    public ColumnarSupportMode columnarSupportMode() {
        return ColumnarSupportMode.UNSUPPORTED;
    }

    private HeldVersion version() {
        try {
            return query.versionOf(table.table().mount(), table.asOf());
        } catch (SQLException e) {
            throw Sql.failure("take a lease to read table " + table, e);
        }
    }

    private <T> T atVersion(SqlServers.Work<T> work) {
        long version = version().number();
        try {
            return table.options().servers().call(table.table().mount(), connection -> {
                Sql.pin(connection, version);
                return work.run(connection);
            });
        } catch (SQLException e) {
            throw Sql.failure("read table " + table + " at version " + version, e);
        }
    }

    private List<String> ranges(Connection connection, String column, int parts) throws SQLException {
        return Sql.values(connection,
                "SELECT " + column + " FROM TABLE_RANGES(" + Sql.literal(table.table().sql()) + ", "
                        + parts + (request.subtree.isEmpty() ? "" : ", " + Sql.literal(request.subtree))
                        + ") ORDER BY part");
    }

    /** Returns the rows of the table or subtree, before other conditions. */
    private synchronized long rows() {
        if (rows < 0) {
            rows = atVersion(connection -> {
                requireSameTypes(table.table().describe(connection));
                return Long.parseLong((table.table().hasRanges()
                        ? ranges(connection, "estimated_rows", 1)
                        : Sql.values(connection, "SELECT count(*) FROM " + table.table().sql())).get(0));
            });
        }
        return rows;
    }

    /** Checks the columns, because Spark may have analyzed the query long before it chose the version. */
    private void requireSameTypes(List<SqlColumn> current) {
        for (SqlColumn column : table.described()) {
            if (current.stream()
                    .noneMatch(now -> now.name().equals(column.name()) && now.sqlType().equals(column.sqlType()))) {
                throw new IllegalStateException("the column " + column.name() + " of table " + table
                        + " was changed or dropped after Spark analyzed the query; create the DataFrame again");
            }
        }
    }

    @Override
    public Statistics estimateStatistics() {
        long count = Math.min(rows(), request.limit);
        return new Size(
                OptionalLong
                        .of(Math.max(1, count) * (ROW_OVERHEAD_BYTES + readSchema().defaultSize() + variableBytes())),
                OptionalLong.of(count));
    }

    /**
     * Returns the average bytes of a row's texts, binaries and arrays, for which Spark would assume a few bytes each. A permanent table counts with all its
     * columns, because too low an estimate makes Spark broadcast it. A built-in table has no stored size, so its first rows are measured.
     */
    private synchronized long variableBytes() {
        if (variableBytes < 0) {
            String lengths = request.columns.stream().filter(
                    column -> column.isArray() || column.wire() == WireType.TEXT || column.wire() == WireType.BYTEA)
                    .map(column -> "coalesce(octet_length(" + Sql.name(column.name())
                            + (column.isExact() && !column.isArray() ? "" : "::text") + "), 0)")
                    .collect(Collectors.joining(" + "));
            String sql = table.table().isBuiltIn()
                    ? "SELECT coalesce(avg(bytes), 0)::bigint FROM (SELECT " + lengths + " AS bytes FROM "
                            + table.table().sql()
                            + (request.subtree.isEmpty()
                                    ? ""
                                    : " WHERE starts_with(path, " + Sql.literal(request.subtree + "/") + ")")
                            + " LIMIT " + SAMPLE_ROWS + ") first_rows"
                    : "SELECT pg_table_size(" + Sql.literal(table.table().sql()) + ") / " + Math.max(1, rows());
            variableBytes = lengths.isEmpty()
                    ? 0
                    : Long.parseLong(atVersion(connection -> Sql.values(connection, sql)).get(0));
        }
        return variableBytes;
    }

    private int partitions() {
        long forCores = Math.min(table.versions().spark.defaultParallelism(), rows() / MIN_PARTITION_ROWS);
        return request.partitions > 0
                ? request.partitions
                : (int) Math.min(CatalogOptions.MAX_PARTITIONS, Math.max(forCores, 1 + rows() / MAX_PARTITION_ROWS));
    }

    @Override
    public InputPartition[] planInputPartitions() {
        if (!query.isIdentified) {
            throw new IllegalStateException("cannot choose one version for all tables of the query that reads " + table
                    + ", because it was optimized outside of a QueryExecution");
        }
        int parts = table.table().hasRanges() ? partitions() : 1;
        String select = "SELECT " + (request.columns.isEmpty()
                ? "TRUE"
                : request.columns.stream().map(SqlColumn::toWire).collect(Collectors.joining(", "))) + " FROM "
                + table.table().sql() + " WHERE ";
        List<String> ranges = parts == 1
                ? List.of("TRUE")
                : atVersion(connection -> ranges(connection, "predicate", parts));
        // Queries with few partitions must not all start at the same server.
        long firstServer = ThreadLocalRandom.current().nextInt();
        return IntStream.range(0, ranges.size())
                .mapToObj(i -> new RangeReader.Range(select + ranges.get(i) + request.conditions + limit(),
                        firstServer + i))
                .toArray(InputPartition[]::new);
    }

    @Override
    public PartitionReaderFactory createReaderFactory() {
        return new RangeReader.Factory(table.options().servers(), table.table().mount(), version(), request.columns);
    }
}
