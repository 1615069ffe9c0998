package io.nokv.sql.catalog;

import java.util.List;
import java.util.Objects;

/** The stored encoding of an {@link IndexPredicate}: each node is its kind, followed by its contents. */
final class PredicateCodec {
    private static final int COMPARISON = 1;
    private static final int IN = 2;
    private static final int IS_NULL = 3;
    private static final int IS_TRUTH = 4;
    private static final int NOT = 5;
    private static final int JUNCTION = 6;

    private PredicateCodec() {}

    static void encode(IndexPredicate predicate, DefinitionCodec.Output out) {
        switch (predicate) {
            case IndexPredicate.Comparison(int column, IndexPredicate.Operator operator, String constant) -> {
                out.number(COMPARISON);
                out.number(column);
                out.text(operator.name());
                out.text(constant);
            }
            case IndexPredicate.In(int column, List<String> constants) -> {
                out.number(IN);
                out.number(column);
                out.list(constants, out::text);
            }
            case IndexPredicate.Is is -> {
                Boolean value = is.value();
                out.number(value == null ? IS_NULL : IS_TRUTH);
                out.number(is.column());
                if (value != null) {
                    out.flag(value);
                }
            }
            case IndexPredicate.Not(IndexPredicate operand) -> {
                out.number(NOT);
                encode(operand, out);
            }
            case IndexPredicate.Junction(boolean isAnd, List<IndexPredicate> operands) -> {
                out.number(JUNCTION);
                out.flag(isAnd);
                out.list(operands, operand -> encode(operand, out));
            }
        }
    }

    /** Throws IllegalArgumentException or IndexOutOfBoundsException for damaged bytes. */
    static IndexPredicate decode(int columns, DefinitionCodec.Input in) {
        int kind = in.integer();
        if (kind == NOT) {
            return new IndexPredicate.Not(decode(columns, in));
        }
        if (kind == JUNCTION) {
            return new IndexPredicate.Junction(in.flag(), in.list(() -> decode(columns, in)));
        }
        int column = Objects.checkIndex(in.integer(), columns);
        return switch (kind) {
            case COMPARISON -> new IndexPredicate.Comparison(column, IndexPredicate.Operator.valueOf(in.text()),
                    in.text());
            case IN -> new IndexPredicate.In(column, in.list(in::text));
            case IS_NULL -> new IndexPredicate.Is(column, null);
            case IS_TRUTH -> new IndexPredicate.Is(column, in.flag());
            default -> throw new IllegalArgumentException("unknown kind of predicate " + kind);
        };
    }
}
