package io.nokv.sql.parse;

import java.util.List;
import java.util.Map;

/**
 * COPY between the client and a table or query, as PostgreSQL has it.
 *
 * @param from whether rows come from the client
 * @param source a query; with {@code from} the table, as written
 * @param columns in the order of the fields; empty for all of the table
 * @param options by name in lower case, as PostgreSQL's newer syntax has them; a value that was not given is empty
 */
public record CopyStatement(boolean from, String source, List<String> columns, Map<String, String> options) {
    /** The name as an identifier that means exactly this. */
    public static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
