package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.List;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.jspecify.annotations.Nullable;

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
        period.accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlCall call) {
                if (call.isA(SqlKind.QUERY)) {
                    throw SqlState.NOT_SUPPORTED.failure("cannot use a subquery in AS OF")
                            .withHint("compute the version first, as in"
                                    + " FROM (SELECT ... AS v) s, LATERAL (SELECT * FROM files FOR VERSION AS OF s.v) f");
                }
                return super.visit(call);
            }
        });
    }

    public VersionQuery version() {
        return version;
    }
}
