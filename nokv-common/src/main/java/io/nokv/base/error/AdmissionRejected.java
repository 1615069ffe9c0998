package io.nokv.base.error;

import org.jspecify.annotations.Nullable;

/** The failure of bulk work that has not had its turn at a busy node. Nothing happened, and the same request keeps its place if it is repeated. */
public final class AdmissionRejected extends NokvException {

    /** Clients and other nodes recognize the failure by this text, which a node of any release preserves when it forwards a call. */
    private static final String MESSAGE = "a node of the cluster has too much bulk work waiting; repeat the request";
    private static final long serialVersionUID = 1L;

    public AdmissionRejected() {
        super(FailureCode.OVERLOADED, MESSAGE);
    }

    /** Returns whether an error with this message is such a rejection. */
    public static boolean matches(@Nullable String message) {
        return message != null && message.endsWith(MESSAGE);
    }
}
