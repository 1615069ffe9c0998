package io.nokv.sql.type;

import io.nokv.sql.error.SqlState;
import java.util.Locale;
import java.util.Map;
import org.apache.calcite.rel.type.RelDataTypeFactory;

/** The behaviour of a session where NoKV's results have differed from PostgreSQL's. It is fixed when a statement is planned. */
public enum Dialect {
    /** The results of earlier releases. */
    NOKV,
    /** PostgreSQL's results. */
    POSTGRESQL;

    /** The name of the session setting. */
    public static final String SETTING = "nokv.dialect";

    /** Returns the value of the setting that selects this dialect. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Parses a value of the setting, or fails with 22023. */
    public static Dialect parse(String label) {
        for (Dialect dialect : values()) {
            if (dialect.name().equalsIgnoreCase(label)) {
                return dialect;
            }
        }
        throw SqlState.INVALID_PARAMETER
                .failure("invalid value for parameter \"" + SETTING + "\": \"" + label + "\"; use nokv or postgresql");
    }

    /** Returns the dialect that a session's settings select. */
    public static Dialect of(Map<String, String> settings) {
        String label = settings.get(SETTING);
        return label == null ? NOKV : parse(label);
    }

    /** Returns the dialect of the planner that owns the factory. */
    public static Dialect of(RelDataTypeFactory types) {
        return types instanceof TypeFactory factory ? factory.dialect() : NOKV;
    }
}
