package io.nokv.fsmeta.api;

/**
 * A grant that is bound to a path, or that a scan has suspended.
 *
 * @param path the escaped path to which it is bound, or at which it was suspended
 * @param isInForce whether it is among the grantee's {@link User#grants}. A suspended one is only if its directory was removed.
 */
public record BoundGrant(String grantee, Grant grant, String path, boolean followsPath, boolean isSuspended,
        boolean isInForce) {}
