package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.VersionLease;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.Values;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The table functions for leases on versions. */
final class LeaseFunctions {
    private LeaseFunctions() {}

    /** @param arguments (ttl in seconds, holder, snapshot) */
    static VersionLease acquire(Execution x, Object[] arguments) {
        long ttlMillis = TimeUnit.SECONDS.toMillis(FunctionScans.number(arguments[0], "ttl"));
        return x.namespace().versionLeases().acquire(x.mount(), arguments[2] == null ? 0 : Values.whole(arguments[2]),
                ttlMillis, Objects.requireNonNullElse((String) arguments[1], ""));
    }

    /** @param arguments (mount, lease) */
    static VersionLease renew(Execution x, Object[] arguments) {
        return x.namespace().versionLeases().renew(mount(arguments[0]), FunctionScans.number(arguments[1], "lease"));
    }

    /** @param arguments (mount, lease) */
    static VersionLease end(Execution x, Object[] arguments) {
        return x.namespace().versionLeases().end(mount(arguments[0]), FunctionScans.number(arguments[1], "lease"));
    }

    static List<VersionLease> list(Execution x) {
        return x.namespace().mounts().stream()
                .flatMap(mount -> x.namespace().versionLeases().list(mount.name()).stream()).toList();
    }

    private static String mount(@Nullable Object argument) {
        if (argument == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the mount argument of a table function must not be NULL");
        }
        return (String) argument;
    }
}
