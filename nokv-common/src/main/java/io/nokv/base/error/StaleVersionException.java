package io.nokv.base.error;

/** The signal that a speculative transaction cannot prove a row to be current. Its owner runs it again at a new version, so it has no stack trace. */
public final class StaleVersionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StaleVersionException() {
        super("the last known version may lack an acknowledged commit", null, false, false);
    }
}
