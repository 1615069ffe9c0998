package io.nokv.fsmeta.grpc.wire;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.proto.fsmeta.v1.AuthorityAction;
import io.nokv.proto.fsmeta.v1.AuthorityInfo;

/** Subtree authorities on their way. */
public final class WireAuthorities {
    private static final String PREFIX = "AUTHORITY_ACTION_";

    private WireAuthorities() {}

    public static AuthorityInfo authority(SubtreeAuthority authority) {
        return AuthorityInfo.newBuilder().setDirectory(authority.directory()).setOwner(authority.owner())
                .setEra(authority.era())
                .setSuccessor(authority.successor()).build();
    }

    public static SubtreeAuthority authority(AuthorityInfo info) {
        return new SubtreeAuthority(info.getDirectory(), info.getOwner(), info.getEra(), info.getSuccessor());
    }

    public static AuthorityAction action(SubtreeAuthority.Action action) {
        return AuthorityAction.valueOf(PREFIX + action);
    }

    /** INVALID_ARGUMENT. */
    public static SubtreeAuthority.Action action(AuthorityAction action) {
        if (action == AuthorityAction.AUTHORITY_ACTION_UNSPECIFIED || action == AuthorityAction.UNRECOGNIZED) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid subtree authority request: the authority action is missing or unknown");
        }
        return SubtreeAuthority.Action.valueOf(action.name().substring(PREFIX.length()));
    }
}
