package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.LocalNamespace;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The files of an earlier version that other logins have made private since. It reads nothing until a file needs the check. Not thread-safe. */
final class ClosedFiles {
    private final LocalNamespace all;
    private final long version;
    private final long login;
    private final Map<String, Predicate<Attributes>> byMount = new HashMap<>(0);

    /** @param version the version whose fixed snapshots exempt their files, or 0 */
    ClosedFiles(LocalNamespace all, long version, long login) {
        this.all = all;
        this.version = version;
        this.login = login;
    }

    boolean contains(String mount, Attributes state) {
        return state.mayBeClosedTo(login)
                && byMount.computeIfAbsent(mount, _ -> all.closedFiles(mount, version, login)).test(state);
    }
}
