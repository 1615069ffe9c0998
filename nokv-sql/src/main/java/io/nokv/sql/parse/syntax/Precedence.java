package io.nokv.sql.parse.syntax;

/** PostgreSQL's levels of operator precedence, from the lowest to the highest. */
enum Precedence {
    /** Below all operators. */
    NONE,
    OR,
    AND,
    NOT,
    /** IS, ISNULL and NOTNULL. */
    IS,
    COMPARISON,
    /** BETWEEN, IN, LIKE, ILIKE and SIMILAR TO. */
    PATTERN,
    /** All symbols without a level of their own, and {@code OPERATOR(...)}. */
    OTHER,
    ADDITION,
    MULTIPLICATION,
    EXPONENT,
    AT,
    COLLATE,
    SIGN,
    CAST;

    /** Returns the level of an infix symbol. */
    static Precedence of(String symbol) {
        return switch (symbol) {
            case "", "=>" -> NONE;
            case "=", "<>", "!=", "<", "<=", ">", ">=" -> COMPARISON;
            case "+", "-" -> ADDITION;
            case "*", "/", "%" -> MULTIPLICATION;
            case "^" -> EXPONENT;
            default -> OTHER;
        };
    }
}
