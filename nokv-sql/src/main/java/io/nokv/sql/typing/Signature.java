package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;

/**
 * One overload of a function or an operator.
 *
 * @param total whether the result is NULL only if an argument is
 * @param extension whether PostgreSQL lacks the overload. It is then chosen only if none of PostgreSQL's applies
 */
public record Signature(List<Column.Type> parameters, ResultType result, boolean total, boolean extension,
        Resolution.Builder builder) {
    /** The result type of a call, without its nullability. */
    @FunctionalInterface
    public interface ResultType {
        RelDataType of(Resolver resolver, List<Operand> operands);
    }

    /** Creates an overload that may return NULL for any arguments. */
    public static Signature of(Column.Type result, List<Column.Type> parameters, Resolution.Builder builder) {
        return new Signature(parameters, (resolver, _) -> resolver.type(result), false, false, builder);
    }

    public Signature asTotal() {
        return new Signature(parameters, result, true, extension, builder);
    }

    public Signature asExtension() {
        return new Signature(parameters, result, total, true, builder);
    }

    public Signature returning(ResultType type) {
        return new Signature(parameters, type, total, extension, builder);
    }

    /** Resolves a call to this overload, whether or not it is the best one. */
    public Resolution resolve(Resolver resolver, List<Operand> operands) {
        return new Resolution(parameters.stream().map(resolver::type).toList(),
                resolver.nullable(result.of(resolver, operands), !total || Operand.anyNullable(operands)), builder);
    }
}
