package io.nokv.server.console;

import io.nokv.fsmeta.api.BoundGrant;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The mount that a page shows, and all mounts that the user can see. */
record MountChoice(String mount, List<String> mounts) {
    /**
     * Selects the requested mount, else the default one, else the first that the user can see.
     *
     * @throws NamespaceException MOUNT_NOT_FOUND if the user cannot see the requested mount, or any mount
     */
    static MountChoice of(LocalNamespace namespace, @Nullable String requested, String defaultMount) {
        List<String> mounts = namespace.mounts().stream().map(Mount::name).toList();
        if (requested != null) {
            return new MountChoice(namespace.mount(requested).name(), mounts);
        }
        if (mounts.isEmpty()) {
            throw new NamespaceException(Reason.MOUNT_NOT_FOUND,
                    namespace.users().boundGrants().stream().filter(BoundGrant::isSuspended).findFirst()
                            .map(BoundGrant::explainSuspension)
                            .orElse("you have no access to any mount; ask an administrator for a grant"));
        }
        return new MountChoice(mounts.contains(defaultMount) ? defaultMount : mounts.getFirst(), mounts);
    }
}
