package io.nokv.sql.type;

import io.nokv.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.jspecify.annotations.Nullable;

/** The behaviour of a session where NoKV's results have differed from PostgreSQL's. It is fixed when a statement is planned. */
public enum Dialect {
    /** The results of earlier releases. */
    NOKV,
    /** PostgreSQL's results. */
    POSTGRESQL,
    /**
     * The default of PostgreSQL's clients, which the setting cannot select. It is {@link #NOKV}, except that a backslash before {@code _},
     * {@code %} or another backslash escapes in LIKE.
     */
    NOKV_WITH_LIKE_ESCAPES;

    /** The name of the session setting. */
    public static final String SETTING = "nokv.dialect";
    /** The dialect of the view whose query the planner is validating or converting. */
    private static final ScopedValue<Dialect> OF_VIEW = ScopedValue.newInstance();

    /** Returns the value of the setting that selects this dialect. */
    public String label() {
        return base().name().toLowerCase(Locale.ROOT);
    }

    /** Returns the comment that precedes the query of a dumped view. NoKV reads the query in this dialect, and PostgreSQL ignores the comment. */
    public String dumpComment() {
        return "/* " + SETTING + "=" + name().toLowerCase(Locale.ROOT) + " */";
    }

    /** Returns the dialect that determines everything but the escapes of LIKE. */
    public Dialect base() {
        return this == NOKV_WITH_LIKE_ESCAPES ? NOKV : this;
    }

    /** Parses a value of the setting, or fails with 22023. */
    public static Dialect parse(String label) {
        for (Dialect dialect : List.of(NOKV, POSTGRESQL)) {
            if (dialect.name().equalsIgnoreCase(label)) {
                return dialect;
            }
        }
        throw SqlState.INVALID_PARAMETER
                .failure("invalid value for parameter \"" + SETTING + "\": \"" + label + "\"")
                .withHint("use nokv or postgresql");
    }

    /** Returns the {@linkplain #base base} dialect of the planner that owns the factory. */
    public static Dialect of(RelDataTypeFactory types) {
        return exact(types).base();
    }

    /** Returns the dialect of the view that is being planned, or else that of the planner that owns the factory. */
    public static Dialect exact(RelDataTypeFactory types) {
        return OF_VIEW.orElse(types instanceof TypeFactory factory ? factory.dialect() : NOKV);
    }

    /** Returns the dialect of the view that is being planned, or null outside views. */
    public static @Nullable Dialect ofView() {
        return OF_VIEW.isBound() ? OF_VIEW.get() : null;
    }

    /** Runs a step of planning a view that has this dialect. */
    public <T> T inView(Supplier<T> step) {
        return ScopedValue.where(OF_VIEW, this).call(step::get);
    }
}
