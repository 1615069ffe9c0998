package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.User;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The read access of a user during the life of one view or transaction. Hidden rows look like missing rows, so a scan that lost its access halfway
 * would end as if it were complete. The view fails instead. Thread-safe.
 */
final class ViewRights {
    private final Rights rights;
    /** The user as of the last successful check; null while everybody may do everything. */
    private volatile @Nullable User checked;

    ViewRights(Rights rights) {
        this.rights = rights;
        this.checked = rights.user();
    }

    /**
     * Returns the current user, or null if everybody may do everything.
     *
     * @throws NamespaceException NOT_PERMITTED if the user may read less than at an earlier call
     */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // An unchanged user is the same cached object.
    User user() {
        User before = checked;
        User now = rights.user();
        if (now != before) {
            if (now != null && !now.administrator() && readsLess(now, before)) {
                throw new NamespaceException(Reason.NOT_PERMITTED, "user " + now.name() + " lost read access while the"
                        + " statement or transaction was running, so its result would be incomplete; run it again");
            }
            checked = now;
        }
        return now;
    }

    private static boolean readsLess(User now, @Nullable User before) {
        Identity who = Rights.identity(now);
        return before == null || before.administrator() || (who != null && !who.equals(Rights.identity(before)))
                || Stream.concat(before.grants().stream(), before.inherited().values().stream().flatMap(List::stream))
                        .anyMatch(grant -> !covers(now, grant));
    }

    private static boolean covers(User user, Grant grant) {
        boolean hasMount = user.privilege(grant.mount()) != null;
        // File modes can hide a directory from a user who has the whole mount, but not from one who was granted the directory.
        return grant.isWhole()
                ? hasMount
                : user.directories(grant.mount(), Privilege.READ).contains(grant.directory())
                        || (hasMount && Rights.identity(user) == null);
    }
}
