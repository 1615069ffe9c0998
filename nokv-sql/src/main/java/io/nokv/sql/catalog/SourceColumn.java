package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A system column of the table {@code files} that says where an entry comes from. It resolves like a {@link ContentColumn}. */
public enum SourceColumn {
    /** The entry's real path, or the URL of an object. */
    SOURCE_PATH,
    /** The machine on which that path is valid. */
    SOURCE_HOST,
    /** The name of the login that has created the entry. */
    CREATOR;

    public static final List<TableColumn> ALL = Arrays.stream(values())
            .map(column -> TableColumn.of(column.name().toLowerCase(Locale.ROOT), Column.Type.VARCHAR, 0, 0, true))
            .toList();

    /** Returns the column of a name in any case, or null. */
    public static @Nullable SourceColumn named(String name) {
        return Arrays.stream(values()).filter(column -> column.name().equalsIgnoreCase(name)).findFirst().orElse(null);
    }

    /** Returns whether a system column of {@code files} is read by a call for each row, as a source column and a content column are. */
    public static boolean isLookedUp(String name) {
        return named(name) != null || ContentColumn.named(name) != null;
    }
}
