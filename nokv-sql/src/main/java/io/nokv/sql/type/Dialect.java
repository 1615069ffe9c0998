package io.nokv.sql.type;

import io.nokv.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which a text of SQL is planned. Sessions have {@link #POSTGRESQL}. The others are the rules of the views,
 * defaults and checks that earlier releases have stored. Instances are unique, so {@code ==} compares them.
 */
public final class Dialect {
    private enum Expressions {
        NOKV, POSTGRESQL, NOKV_WITH_LIKE_ESCAPES
    }

    /** The rules of regular expressions. Storing any but the first requires format 10. */
    private enum Regexes {
        /** Those of the database in a stored definition, and those of the dialect in a plan. */
        UNNAMED,
        /** Those of the dialect. */
        DIALECT,
        /** Those of release 0.6.0. */
        RE2
    }

    private static final List<Dialect> ALL = Stream.of(Expressions.values())
            .flatMap(expressions -> Stream.of(Regexes.values()).map(regexes -> new Dialect(expressions, regexes)))
            .toList();

    /** The results of the first releases. */
    public static final Dialect NOKV = of(Expressions.NOKV, Regexes.UNNAMED);
    /** PostgreSQL's results. */
    public static final Dialect POSTGRESQL = of(Expressions.POSTGRESQL, Regexes.UNNAMED);
    /** {@link #NOKV}, except that a backslash before {@code _}, {@code %} or another backslash escapes in LIKE. */
    public static final Dialect NOKV_WITH_LIKE_ESCAPES = of(Expressions.NOKV_WITH_LIKE_ESCAPES, Regexes.UNNAMED);
    /** The dialect of a definition that a session writes, before {@link #storedIn} is applied. */
    public static final Dialect OF_NEW_DEFINITIONS = of(Expressions.POSTGRESQL, Regexes.DIALECT);

    /** The name of the session setting. */
    public static final String SETTING = "nokv.dialect";
    /** The dialect of the view whose query the planner is validating or converting. */
    private static final ScopedValue<Dialect> OF_VIEW = ScopedValue.newInstance();
    /** A part of the name of each operator and function that can evaluate a regular expression. */
    private static final Pattern REGEX_USE = Pattern.compile("(?i)~|regex|similar|substring|jsonb_path|@[?@]");

    private final Expressions expressions;
    private final Regexes regexes;

    private Dialect(Expressions expressions, Regexes regexes) {
        this.expressions = expressions;
        this.regexes = regexes;
    }

    private static Dialect of(Expressions expressions, Regexes regexes) {
        return ALL.stream().filter(each -> each.expressions == expressions && each.regexes == regexes).findFirst()
                .orElseThrow();
    }

    /** Returns the name in stored definitions and in fragments. */
    public String name() {
        return expressions.name() + (regexes == Regexes.UNNAMED ? "" : "/" + regexes.name());
    }

    /** Returns the dialect with a {@link #name}, or throws IllegalArgumentException. */
    public static Dialect valueOf(String name) {
        return ALL.stream().filter(each -> each.name().equals(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown dialect " + name));
    }

    @Override
    public String toString() {
        return name();
    }

    /** Returns {@code nokv} or {@code postgresql}. */
    public String label() {
        return base().name().toLowerCase(Locale.ROOT);
    }

    /** Parses a value of the setting. Fails with 22023 for any value but {@code postgresql}. */
    public static Dialect parse(String label) {
        if (!POSTGRESQL.label().equalsIgnoreCase(label)) {
            throw SqlState.INVALID_PARAMETER
                    .failure("invalid value for parameter \"" + SETTING + "\": \"" + label + "\"")
                    .withHint("sessions have only the dialect postgresql since release 0.10.0; remove the setting, and"
                            + " port your queries as the upgrade guide describes");
        }
        return POSTGRESQL;
    }

    /** Returns the comment that precedes a dumped definition which is planned in this dialect. PostgreSQL ignores it. */
    public String dumpComment() {
        return "/* " + SETTING + "=" + expressions.name().toLowerCase(Locale.ROOT)
                + (usesRe2() ? " nokv.regex_rules=re2" : "") + " */";
    }

    /** Returns the dialect that a {@link #dumpComment} names, or null for any other text. */
    public static @Nullable Dialect ofDumpComment(String comment) {
        return comment.contains(SETTING)
                ? ALL.stream().filter(each -> each.namesRegexRules() && each.dumpComment().equals(comment.strip()))
                        .findFirst().orElse(null)
                : null;
    }

    /** Returns {@link #NOKV} or {@link #POSTGRESQL}, which determine everything but LIKE and regular expressions. */
    public Dialect base() {
        return expressions == Expressions.POSTGRESQL ? POSTGRESQL : NOKV;
    }

    /** Returns the dialect with the same functions, which differs at most in the escapes of LIKE. */
    public Dialect ofFunctions() {
        return of(base().expressions, regexes);
    }

    /** Returns the dialect with the same escapes in LIKE, which is one of the three that name no rules for regular expressions. */
    public Dialect ofLike() {
        return of(expressions, Regexes.UNNAMED);
    }

    /** Returns whether regular expressions have the rules of release 0.6.0, whatever the database has. */
    public boolean usesRe2() {
        return regexes == Regexes.RE2;
    }

    public boolean namesRegexRules() {
        return regexes != Regexes.UNNAMED;
    }

    /** Returns whether a text can evaluate a regular expression. It may return true for a text that cannot. */
    public static boolean mayUseRegex(String text) {
        return REGEX_USE.matcher(text).find();
    }

    /**
     * Returns the dialect in which a stored definition is planned.
     *
     * @param stored null if the definition has recorded none
     * @param databaseUsesRe2 the rules of the definitions that name none
     */
    public static Dialect planned(@Nullable Dialect stored, String text, boolean databaseUsesRe2) {
        Dialect dialect = stored == null ? POSTGRESQL : stored;
        boolean usesRe2 = dialect.namesRegexRules() ? dialect.usesRe2() : databaseUsesRe2;
        return of(dialect.expressions, usesRe2 && mayUseRegex(text) ? Regexes.RE2 : Regexes.UNNAMED);
    }

    /** Returns a dialect with which a definition has the same meaning in every database. */
    public Dialect withRegexRulesOf(boolean databaseUsesRe2) {
        return namesRegexRules() ? this : of(expressions, databaseUsesRe2 ? Regexes.RE2 : Regexes.DIALECT);
    }

    /** Returns the dialect that a database stores. It names the rules of regular expressions only if it must. */
    public Dialect storedIn(boolean databaseUsesRe2, String text) {
        return namesRegexRules() && usesRe2() != databaseUsesRe2 && mayUseRegex(text) ? this : ofLike();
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
