package io.nokv.sql.postgres;

import io.nokv.sql.api.Column;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table and column numbers that one client has received. Used by one thread at a time.
 *
 * <p>Invariant: a connection never receives the same numbers for columns of two names. pgJDBC caches the name, and {@code updateRow} would write to
 * the wrong column. The numbers can recur, because a table's OID is a hash of its name, and dropping a column renumbers the later ones.
 */
final class DescribedOrigins {
    private static final int MAX_COLUMNS = 8_192;

    private final Map<Long, String> names = new HashMap<>();

    /** Records an origin and returns it. Returns null if the client must not receive its numbers. */
    Column.@Nullable Origin admit(Column.@Nullable Origin origin) {
        if (origin == null) {
            return null;
        }
        Long key = origin.oid() << Short.SIZE | origin.number();
        String known = names.get(key);
        if (known == null && names.size() < MAX_COLUMNS) {
            names.put(key, origin.column());
            return origin;
        }
        return origin.column().equals(known) ? origin : null;
    }
}
