package io.nokv.sql.relation;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.catalog.ColumnValues;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import java.time.ZoneOffset;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The constants and parameters that a statement compares with columns of {@linkplain ColumnValues few values}. As with
 * an enum, any other value is an error. It does not change after planning.
 */
public final class ComparedValues {
    /** A column and all its values. */
    public record Domain(String column, List<String> values) {
        private Stream<Invalid> invalid(@Nullable Object value) {
            return switch (value) {
                case ArrayValue array -> array.elements().stream().flatMap(this::invalid);
                case String text when !values.contains(text) -> Stream.of(new Invalid(this, text));
                case null, default -> Stream.empty();
            };
        }
    }

    private record Invalid(Domain domain, String value) {
        SqlFailure failure() {
            return SqlState.INVALID_TEXT
                    .failure("invalid input value for column \"" + domain.column + "\": \"" + Casts.shorten(value)
                            + "\"")
                    .withHint("its values are '" + String.join("', '", domain.values) + "'");
        }

        /** Returns whether a text has the value as a string, or as an element of an array in a string. */
        boolean isWrittenIn(String sql) {
            return Pattern.compile("['$\"{,]\\s*" + Pattern.quote(value.replace("'", "''")) + "\\s*['$\"},]")
                    .matcher(sql)
                    .find();
        }
    }

    /** @param isArrayText whether the parameter is a text that is parsed as an array */
    private record Parameter(Domain domain, int index, boolean isArrayText) {}

    private final Set<Invalid> constants = new LinkedHashSet<>();
    private final Set<Parameter> parameters = new LinkedHashSet<>();

    public void addConstant(Domain domain, @Nullable Object value) {
        domain.invalid(value).forEach(constants::add);
    }

    public void addParameter(Domain domain, int index, boolean isArrayText) {
        parameters.add(new Parameter(domain, index, isArrayText));
    }

    /** Returns the array that a text stands for, or null if it is malformed. The statement then reports that itself. */
    public static @Nullable Object parseArray(String text) {
        try {
            return DataTypes.of(Column.Type.TEXT_ARRAY).parse(text, ZoneOffset.UTC);
        } catch (SqlFailure _) {
            return null;
        }
    }

    /**
     * Fails with 22P02 if the statement has an invalid constant.
     *
     * @param readsViews whether the plan includes stored views. Earlier releases accepted any constant in a view, and
     *     such a view keeps its meaning
     */
    public void requireValidConstants(String sql, boolean readsViews) {
        for (Invalid constant : constants) {
            if (!readsViews || constant.isWrittenIn(sql)) {
                throw constant.failure();
            }
        }
    }

    /** Fails with 22P02 if a parameter has an invalid value. */
    public void requireValidParameters(Supplier<Object[]> bound) {
        if (parameters.isEmpty()) {
            return;
        }
        Object[] values = bound.get();
        parameters.stream().filter(each -> each.index < values.length)
                .flatMap(each -> each.domain.invalid(each.isArrayText && values[each.index] instanceof String text
                        ? parseArray(text)
                        : values[each.index]))
                .findFirst().ifPresent(invalid -> {
                    throw invalid.failure();
                });
    }
}
