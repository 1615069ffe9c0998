package io.nokv.sql.parse;

import java.util.List;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.parser.SqlParserPos;

/** A table with AS OF. A permanent table has the definition of that version, so the version is needed before the statement is planned. */
public final class HistoricalTable extends SqlSnapshot {
    /**
     * The query that computes a version.
     *
     * @param parameters for each {@code ?} in it, the index of the statement's parameter
     */
    public record VersionQuery(String sql, List<Integer> parameters) {}

    private final VersionQuery version;

    public HistoricalTable(SqlParserPos position, SqlNode table, SqlNode period, VersionQuery version) {
        super(position, table, period);
        this.version = version;
    }

    public VersionQuery version() {
        return version;
    }
}
