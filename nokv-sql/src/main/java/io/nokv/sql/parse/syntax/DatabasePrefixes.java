package io.nokv.sql.parse.syntax;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Removes the current database from the names in a statement, as in {@code "default".public.jobs}. The database becomes
 * spaces, so errors keep their positions. Plans and stored definitions thus never depend on the name of their mount.
 */
public final class DatabasePrefixes {
    private static final Set<String> SYSTEM_SCHEMAS = Set.of("pg_catalog", "information_schema", Catalog.ALL_MOUNTS,
            TableDefinition.TEMP_SCHEMA);

    private final String database;
    private final StringBuilder text;

    private DatabasePrefixes(String sql, String database) {
        this.database = database;
        this.text = new StringBuilder(sql);
    }

    /** Returns the statement without the prefixes. If the statement is invalid, it loses those before the error. */
    public static String remove(String sql, String database) {
        if (!mayHave(sql, database) || !StatementParser.isWithinLimit(sql)) {
            return sql;
        }
        DatabasePrefixes prefixes = new DatabasePrefixes(sql, database);
        try {
            StatementParser.parse(new TokenStream(sql, () -> {}, prefixes));
        } catch (SqlFailure _) {
            // The caller parses the text again, and reports the error in its turn.
        }
        return prefixes.text.toString();
    }

    /** Returns whether the database's name precedes a dot. Other statements are not parsed. */
    private static boolean mayHave(@Nullable String sql, String database) {
        if (sql == null) {
            // The parser reports a missing text.
            return false;
        }
        for (int dot = sql.indexOf('.'); dot >= 0; dot = sql.indexOf('.', dot + 1)) {
            int end = dot;
            while (end > 0 && (sql.charAt(end - 1) == '"' || Character.isWhitespace(sql.charAt(end - 1)))) {
                end--;
            }
            if (sql.regionMatches(true, end - database.length(), database, 0, database.length())) {
                return true;
            }
        }
        return false;
    }

    /** Removes the first part of a name if it is the database, and a schema follows. Returns whether it did. */
    boolean removeFrom(List<Token> parts) {
        Token first = parts.getFirst();
        String schema = parts.get(1).value().toLowerCase(Locale.ROOT);
        if (!first.value().equals(database) || !(Catalog.isStoredSchema(schema) || SYSTEM_SCHEMAS.contains(schema))) {
            return false;
        }
        for (int i = first.start(); i < parts.get(1).start(); i++) {
            text.setCharAt(i, Character.isWhitespace(text.charAt(i)) ? text.charAt(i) : ' ');
        }
        return true;
    }
}
