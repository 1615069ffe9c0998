package io.nokv.server.config;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The fields that have only one valid value, which states the behavior of every database. */
final class FixedFields {
    private record Fixed(String value, String reason) {}

    private static final String ONE_LANGUAGE = "every database has PostgreSQL's dialect and isolation levels";
    private static final Map<String, Fixed> FIELDS = Map.of(
            "postgres.mode", new Fixed("true", ONE_LANGUAGE),
            "postgres.defaults", new Fixed("true", ONE_LANGUAGE),
            "postgres.dialect", new Fixed("postgresql", ONE_LANGUAGE),
            "jdbc.readCommitted", new Fixed("true", ONE_LANGUAGE),
            "newMounts.posixDefaults", new Fixed("true", "every new mount has POSIX defaults"));

    private FixedFields() {}

    static Set<String> names() {
        return FIELDS.keySet();
    }

    /** Returns the error message for a value of one of the {@link #names}, or null if the value is valid. */
    static @Nullable String rejection(String field, String value) {
        Fixed fixed = FIELDS.get(field);
        return fixed == null || fixed.value().equals(value)
                ? null
                : "field \"" + field + "\" " + cannotBe(value, fixed.reason());
    }

    /** Returns the end of the error message for a dialect other than PostgreSQL's. */
    static String dialectRejection(String dialect) {
        return cannotBe(dialect, ONE_LANGUAGE);
    }

    private static String cannotBe(String value, String reason) {
        return "cannot be " + value + ", because " + reason
                + "; remove the field, and follow the upgrade steps in docs/releases/0.10.0.md";
    }
}
