package io.nokv.base.error;

import java.util.Objects;

/** A failure: one code from {@link FailureCode} and a sentence that names the offending thing. Immutable, unchecked. */
public class NokvException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final FailureCode code;
    private String file;
    private String messageWithoutFile;

    public NokvException(FailureCode code, String message) {
        this(code, message, null);
    }

    /** @param cause what lies below, or null */
    public NokvException(FailureCode code, String message, Throwable cause) {
        super(message, cause);
        this.code = Objects.requireNonNull(code, "code");
    }

    public FailureCode code() {
        return code;
    }

    /** Damage found in stored bytes: {@code file} and the byte {@code offset} where the broken unit starts. */
    public static NokvException corruption(String file, long offset, String what) {
        return atOffset(FailureCode.CORRUPTION, file, offset, what, null);
    }

    /** Returns a failure at a byte offset of a file. The cause can be null. */
    public static NokvException atOffset(FailureCode code, String file, long offset, String what, Throwable cause) {
        return withFile(code, file, " ", "at offset " + offset + ": " + what, cause);
    }

    /** Returns a failure of a file as a whole. */
    public static NokvException inFile(FailureCode code, String file, String what) {
        return inFile(code, file, what, null);
    }

    public static NokvException inFile(FailureCode code, String file, String what, Throwable cause) {
        return withFile(code, file, ": ", what, cause);
    }

    private static NokvException withFile(FailureCode code, String file, String separator, String what,
            Throwable cause) {
        NokvException failure = new NokvException(code, file + separator + what, cause);
        failure.file = file;
        failure.messageWithoutFile = what;
        return failure;
    }

    /** Returns the file with which the message starts, or null. */
    public String file() {
        return file;
    }

    /** Returns the message without the name of the {@link #file}. */
    public String messageWithoutFile() {
        return file == null ? getMessage() : messageWithoutFile;
    }

    public static NokvException invalid(String message) {
        return new NokvException(FailureCode.INVALID_ARGUMENT, message);
    }

    @Override
    public String toString() {
        return code + ": " + getMessage();
    }
}
