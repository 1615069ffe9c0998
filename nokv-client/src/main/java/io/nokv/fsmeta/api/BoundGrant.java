package io.nokv.fsmeta.api;

/**
 * A grant that is bound to a path, or that a scan has suspended.
 *
 * @param path the escaped path to which it is bound, or at which it was suspended
 * @param isInForce whether it is among the grantee's {@link User#grants}. A suspended one is only if its directory was removed.
 */
public record BoundGrant(String grantee, Grant grant, String path, boolean followsPath, boolean isSuspended,
        boolean isInForce) {
    /** The start of each result of {@link #explainSuspension}. */
    public static final String SUSPENDED = "your grant is suspended: ";

    /** Returns the message for a grantee who has no other access to the mount. */
    public String explainSuspension() {
        return SUSPENDED + "the source has removed or replaced the directory " + path + " of mount " + grant.mount()
                + "; an administrator can give you the new directory with resume_grants";
    }
}
