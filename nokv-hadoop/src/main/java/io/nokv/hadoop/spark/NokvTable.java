package io.nokv.hadoop.spark;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * An existing table.
 *
 * @param asOf the version, label or time that the query names, or null
 */
record NokvTable(CatalogOptions options, QueryVersions versions, TableName table, List<SqlColumn> described,
        List<SqlColumn> systemColumns,
        @Nullable String asOf) implements SupportsRead, SupportsWrite, SupportsMetadataColumns {
    private record SystemColumn(String name, DataType dataType) implements MetadataColumn {}

    @Override
    public MetadataColumn[] metadataColumns() {
        return systemColumns.stream().map(column -> new SystemColumn(column.name(), column.sparkType()))
                .toArray(MetadataColumn[]::new);
    }

    /** Returns the columns that a query can name. */
    List<SqlColumn> allColumns() {
        return Stream.concat(described.stream(), systemColumns.stream()).toList();
    }

    @Override
    public String name() {
        return table.toString();
    }

    @Override
    public Column[] columns() {
        return columnsOf(described);
    }

    static Column[] columnsOf(List<SqlColumn> columns) {
        return columns.stream()
                .map(column -> Column.create(column.name(), column.sparkType(), true, null,
                        column.initial().toSpark(column.sparkType()), null))
                .toArray(Column[]::new);
    }

    @Override
    public Set<TableCapability> capabilities() {
        return table.isBuiltIn() || asOf != null
                ? Set.of(TableCapability.BATCH_READ)
                : Set.of(TableCapability.BATCH_READ, TableCapability.BATCH_WRITE, TableCapability.TRUNCATE);
    }

    @Override
    public ScanBuilder newScanBuilder(CaseInsensitiveStringMap given) {
        return new TableScanBuilder(this, CatalogOptions.partitions(given, options.partitions()),
                given.getBoolean("pushDownPredicate", true));
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
        return StagedWrite.builder(new StagedWrite(versions, table, described, StagedWrite.Mode.APPEND),
                new StagedWrite(versions, table, described, StagedWrite.Mode.OVERWRITE));
    }

    @Override
    public String toString() {
        return name();
    }
}
