package io.nokv.sql.relation;

import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.expr.Casts;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The constants and parameters that a statement compares with columns of {@linkplain ColumnValues few values}. It does not change after planning. */
public final class ComparedValues {
    private static final int MAX_WARNINGS = 3;

    /** A column and all its values. */
    public record Domain(String column, List<String> values) {
        private Stream<String> warnings(@Nullable Object value) {
            return switch (value) {
                case ArrayValue array -> array.elements().stream().flatMap(this::warnings);
                case String text when !values.contains(text) -> Stream.of("column \"" + column + "\" is never '"
                        + Casts.shorten(text) + "'; its values are '" + String.join("', '", values) + "'");
                case null, default -> Stream.empty();
            };
        }
    }

    private record Parameter(Domain domain, int index) {}

    private final Set<String> ofConstants = new LinkedHashSet<>();
    private final Set<Parameter> parameters = new LinkedHashSet<>();

    public void addConstant(Domain domain, @Nullable Object value) {
        domain.warnings(value).limit(MAX_WARNINGS - ofConstants.size()).forEach(ofConstants::add);
    }

    public void addParameter(Domain domain, int index) {
        parameters.add(new Parameter(domain, index));
    }

    /** Returns a warning for each of the first values that its column never has. */
    public List<String> warnings(Supplier<Object[]> bound) {
        if (parameters.isEmpty()) {
            return ofConstants.isEmpty() ? List.of() : List.copyOf(ofConstants);
        }
        Object[] values = bound.get();
        return Stream.concat(ofConstants.stream(), parameters.stream().filter(each -> each.index < values.length)
                .flatMap(each -> each.domain.warnings(values[each.index]))).distinct().limit(MAX_WARNINGS).toList();
    }
}
