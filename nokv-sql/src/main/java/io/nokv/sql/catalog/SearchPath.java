package io.nokv.sql.catalog;

import io.nokv.sql.setting.SettingRules;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rule that decides between a built-in table and a user's relation of the same name. */
public enum SearchPath {
    /**
     * The rule for the views that an earlier release has stored without PostgreSQL mode and without a binding. Only a view
     * can hide one of the newer built-in tables.
     */
    SHARED,
    PUBLIC_FIRST,
    /** The rule inside views, and of a session whose {@code search_path} has {@code nokv} before {@code public}. */
    BUILT_IN_FIRST;

    public static SearchPath of(Map<String, String> settings) {
        return SettingRules.names(settings.getOrDefault("search_path", "")).stream().filter(Catalog::isStoredSchema)
                .findFirst().filter(Catalog.SCHEMA::equalsIgnoreCase).isPresent() ? BUILT_IN_FIRST : PUBLIC_FIRST;
    }

    /** Returns whether a name means a built-in table even if a user's table has it too. */
    public boolean hidesTable(@Nullable String schema, String name) {
        if (this == SHARED && (schema == null || schema.equalsIgnoreCase(Catalog.SCHEMA)) && Catalog.yields(name)) {
            return false;
        }
        if (schema != null) {
            return Catalog.has(schema, name);
        }
        return this == PUBLIC_FIRST ? Catalog.isProtected(name) : Catalog.has(Catalog.SCHEMA, name);
    }

    /** Returns whether a name means a built-in table even if a stored view has it too. */
    public boolean hidesView(@Nullable String schema, String name) {
        return this == SHARED
                ? Catalog.isReserved(schema == null ? Catalog.SCHEMA : schema, name)
                : hidesTable(schema, name);
    }
}
