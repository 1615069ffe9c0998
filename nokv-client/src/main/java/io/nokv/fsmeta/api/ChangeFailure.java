package io.nokv.fsmeta.api;

import java.util.List;

/**
 * A report that claimed changes could not be processed. It ends their leases.
 *
 * @param reader the name under which the caller has leased the whole consumer; empty for a worker among many
 * @param error the reason, which must not be empty
 */
public record ChangeFailure(List<Long> ids, String reader, String error, Effect effect) {
    /** The consequence of a failure. */
    public enum Effect {
        /** Only the reason is stored. Use it if the changes are not at fault, as in an outage of the receiver. */
        REPORT,
        /** A single change has one more failed attempt. Several changes are claimed singly from now on. */
        COUNT,
        /** The changes are set aside at once. */
        SET_ASIDE
    }

    public ChangeFailure {
        if (error.isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the failure of a change needs an error message");
        }
        ids = List.copyOf(ids);
    }
}
