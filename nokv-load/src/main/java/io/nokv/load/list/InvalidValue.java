package io.nokv.load.list;

import io.nokv.load.input.Cells;

/** A value that is invalid for its field. It has no stack trace, because a file may have millions. */
final class InvalidValue extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final Rejection.Kind kind;

    InvalidValue(Rejection.Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    InvalidValue(String message) {
        this(Rejection.Kind.INVALID_VALUE, message);
    }

    static InvalidValue expected(String expected, Object value) {
        return new InvalidValue("expected " + expected + ", but found " + Cells.show(value));
    }
}
