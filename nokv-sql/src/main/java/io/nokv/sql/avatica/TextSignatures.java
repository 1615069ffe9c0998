package io.nokv.sql.avatica;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.calcite.avatica.Meta;

/**
 * The signatures of the last texts that NoKV's driver has executed without preparing them. They omit the text, so statements that differ only in their
 * values share one, which neither side encodes or decodes again. Used under its connection's turn.
 */
final class TextSignatures {
    private static final int MAX_SIGNATURES = 8;
    /** The session's memory does not count these signatures. */
    private static final int MAX_COLUMNS = 32;

    private record Entry(PreparedSql.Kind kind, List<Column> columns, Meta.Signature signature) {}

    private final ArrayDeque<Entry> recent = new ArrayDeque<>();

    /** @param statement has no parameters */
    Meta.Signature of(PreparedSql statement, String schema) {
        List<Column> columns = statement.columns();
        for (Entry entry : recent) {
            if (entry.kind == statement.kind() && entry.columns.equals(columns)) {
                return entry.signature;
            }
        }
        Meta.Signature signature = WireTypes.signature(statement, "", schema, true);
        if (columns.size() <= MAX_COLUMNS) {
            recent.addFirst(new Entry(statement.kind(), columns, signature));
        }
        if (recent.size() > MAX_SIGNATURES) {
            recent.removeLast();
        }
        return signature;
    }
}
