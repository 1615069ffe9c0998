package io.nokv.load.input;

import org.jspecify.annotations.Nullable;

/** An error in an input file, or in the options that describe it. The message names the line where there is one. */
public final class InputException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InputException(String message) {
        super(message);
    }

    public InputException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
