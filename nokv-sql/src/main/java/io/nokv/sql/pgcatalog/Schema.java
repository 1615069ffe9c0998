package io.nokv.sql.pgcatalog;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The schemas, which are the same in every mount. */
enum Schema {
    NOKV(2_200), ALL_MOUNTS(16_384), INFORMATION_SCHEMA(13_000), PG_CATALOG(11), PG_TEMP(16_385),
    /** The schema of users' relations. */
    PUBLIC(16_386);

    private final long oid;
    private final String label = name().toLowerCase(Locale.ROOT);

    Schema(long oid) {
        this.oid = oid;
    }

    static Optional<Schema> named(String name) {
        return Arrays.stream(values()).filter(schema -> schema.label.equalsIgnoreCase(name)).findFirst();
    }

    static Optional<Schema> of(long oid) {
        return Arrays.stream(values()).filter(schema -> schema.oid == oid).findFirst();
    }

    long oid() {
        return oid;
    }

    String label() {
        return label;
    }

    /** Returns whether unqualified names are looked up in this schema. */
    boolean isInSearchPath() {
        return this == NOKV || this == PUBLIC || this == PG_CATALOG || this == PG_TEMP;
    }

    boolean isSystem() {
        return this == INFORMATION_SCHEMA || this == PG_CATALOG;
    }
}
