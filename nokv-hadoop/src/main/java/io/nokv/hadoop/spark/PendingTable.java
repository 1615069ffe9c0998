package io.nokv.hadoop.spark;

import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.StagedTable;
import org.apache.spark.sql.connector.catalog.SupportsWrite;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/** A table that CREATE TABLE or REPLACE TABLE is about to fill. The commit of its write publishes it. */
record PendingTable(StagedWrite write) implements StagedTable, SupportsWrite {
    @Override
    public String name() {
        return write.table.toString();
    }

    @Override
    public Column[] columns() {
        return NokvTable.columnsOf(write.columns);
    }

    @Override
    public Set<TableCapability> capabilities() {
        return Set.of(TableCapability.BATCH_WRITE, TableCapability.TRUNCATE);
    }

    @Override
    public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
        return StagedWrite.builder(write, write);
    }

    /** Publishes an empty table if the statement has no query. */
    @Override
    public void commitStagedChanges() {
        if (!write.hasBegun()) {
            write.begin();
            write.commit(new WriterCommitMessage[0]);
        }
    }

    @Override
    public void abortStagedChanges() {
        write.abort(new WriterCommitMessage[0]);
    }

    @Override
    public String toString() {
        return name();
    }
}
