package io.nokv.sql.engine;

import io.nokv.base.memory.SharedReservation;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simple statement on one permanent table whose integers were replaced by parameters. Clients that put their values into the text thereby share
 * one plan. Only forms in which an integer can be neither a position nor part of a column's label are recognized.
 *
 * @param values the integers, in the order of the parameters of {@code shared}
 */
record LiteralStatement(String sql, Prepared shared, List<Object> values) implements PreparedSql {
    private static final int MAX_LENGTH = 1_000;
    private static final String WORD = "(?:[a-z_]\\w*+|\"[a-z_]\\w*+\")";
    private static final String NAME = WORD + "(?:\\." + WORD + ")?+";
    private static final String INTEGER = "-?\\b\\d{1,9}\\b";
    private static final String EQUALITY = NAME + " ?= ?" + INTEGER;
    private static final String WHERE = " where " + EQUALITY + "(?: and " + EQUALITY + ")*+";
    private static final Pattern LITERAL = Pattern.compile(INTEGER);
    private static final Pattern FORMS = Pattern.compile("(?:select (?:\\*|" + list(NAME) + ") from " + NAME + WHERE
            + "|update " + NAME + " set " + list(WORD + " ?= ?(?:" + NAME + " [+-] )?" + INTEGER) + WHERE
            + "|delete from " + NAME + WHERE
            + "|insert into " + NAME + "(?: ?\\(" + list(WORD) + "\\))? values ?\\(" + list(INTEGER + "|" + WORD)
            + "\\));?",
            Pattern.CASE_INSENSITIVE);

    private static String list(String item) {
        return "(?:" + item + ")(?:, ?(?:" + item + "))*+";
    }

    /** Plans a statement without parameters, by a shared plan if it has one of the simple forms. */
    static PreparedSql prepare(String sql, SessionPlans plans) {
        PreparedSql shared = sql != null && sql.length() <= MAX_LENGTH && FORMS.matcher(sql).matches()
                ? share(sql, plans)
                : null;
        return shared != null ? shared : plans.prepareStatement(sql, List.of());
    }

    private static @Nullable PreparedSql share(String sql, SessionPlans plans) {
        List<Object> values = new ArrayList<>();
        String text = LITERAL.matcher(sql).replaceAll(literal -> {
            values.add(Integer.valueOf(literal.group()));
            return Matcher.quoteReplacement("$" + values.size());
        });
        List<Column.Type> types = Collections.nCopies(values.size(), Column.Type.INTEGER);
        try {
            Prepared shared = plans.prepareShared(text, types);
            return shared.tables().hasTable() && shared.views().isEmpty() && shared.parameters().equals(types)
                    ? new LiteralStatement(sql, shared, values)
                    : null;
        } catch (SqlFailure e) {
            // The client's own text gives the error its position.
            if (e.sqlState().startsWith("42")) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the parameters of the shared plan. The client must not pass any. */
    List<Object> bind(List<Object> given) {
        return given.isEmpty() ? values : Stream.concat(values.stream(), given.stream()).toList();
    }

    @Override
    public List<Column.Type> parameters() {
        return List.of();
    }

    @Override
    public Kind kind() {
        return shared.kind();
    }

    @Override
    public List<Column> columns() {
        return shared.columns();
    }

    @Override
    public boolean isBrief() {
        return shared.isBrief();
    }

    @Override
    public boolean mayBeBrief() {
        return shared.mayBeBrief();
    }

    @Override
    public boolean sharesPlan() {
        return true;
    }

    @Override
    public boolean isRepeatable() {
        return shared.isRepeatable();
    }

    @Override
    public SharedReservation memory() {
        return shared.memory();
    }

    @Override
    public boolean startsShort(boolean holdsRowLocks) {
        return shared.startsShort(holdsRowLocks);
    }
}
