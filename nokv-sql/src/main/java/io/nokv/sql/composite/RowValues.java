package io.nokv.sql.composite;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.RowValue;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** The constructor of {@link RowValue}s. */
final class RowValues {
    private RowValues() {}

    /** Resolves a call with the operands of {@link JsonBuilders#ROW}: a value that is NULL if the row is, and then names and values. */
    static Resolution resolve(Resolver resolver, List<Operand> operands) {
        List<RowValue.Field> fields = IntStream.range(0, operands.size() / 2)
                .mapToObj(i -> new RowValue.Field(Objects.requireNonNull(operands.get(2 * i + 1).text()),
                        DataTypes.of(resolver.printedType(operands.get(2 * i + 2)))))
                .toList();
        return new Resolution(operands.stream().map(resolver::printedType).toList(),
                resolver.nullable(resolver.type(Column.Type.RECORD), true),
                Resolution.Builder.of(new Computed("ROW", false, (_, values) -> Polymorphic.withNulls(values,
                        (v, _) -> v[0] == null
                                ? null
                                : new RowValue(fields, Arrays.asList(
                                        IntStream.range(0, fields.size()).mapToObj(i -> v[2 * i + 2]).toArray()))))));
    }
}
