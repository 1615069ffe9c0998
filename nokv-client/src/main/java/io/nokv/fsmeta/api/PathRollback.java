package io.nokv.fsmeta.api;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The atomic form of a {@link PathRestore}. */
public final class PathRollback {
    private PathRollback() {}

    /** Makes {@code path} hold what {@code former} held at a version. See {@link PathRestore#resolve} for a null {@code former}. */
    public static RollbackResult run(Namespace namespace, String mount, byte[] path, byte @Nullable [] former,
            long version, LongConsumer progress) {
        PathRestore found = PathRestore.resolve(namespace, mount, path, former, version, false,
                RestoreResult.Missing.RECREATE);
        return namespace.rollback(mount, found.source(), found.version(), found.directory(), found.name(), progress);
    }
}
