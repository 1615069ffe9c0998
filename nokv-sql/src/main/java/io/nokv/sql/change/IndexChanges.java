package io.nokv.sql.change;

import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.IndexStatement;
import java.util.List;

/** Executes statements about indexes. Each takes effect at once. */
public final class IndexChanges {
    private static final long FIRST_PAUSE_NANOS = 1_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 100_000_000L;

    private IndexChanges() {}

    /**
     * @param mount of the session
     * @param tick is called while an index is built; what it throws ends the wait, and the index is finished all the same
     */
    public static void apply(IndexStatement statement, LocalNamespace namespace, String mount, Scheduler scheduler,
            Runnable tick) {
        switch (statement) {
            case IndexStatement.Create s -> {
                String where = s.mount() == null ? mount : s.mount();
                String name = create(s, namespace, where);
                long pause = FIRST_PAUSE_NANOS;
                while (!isReady(namespace, where, name)) {
                    tick.run();
                    scheduler.pause(pause);
                    pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
                }
            }
            case IndexStatement.Drop s -> s.names().forEach(name -> drop(namespace, mount, name, s.ifExists()));
        }
    }

    /** The name that it has. */
    private static String create(IndexStatement.Create s, LocalNamespace namespace, String mount) {
        List<String> taken = namespace.indexes(mount).stream().map(XattrIndex::name).toList();
        String name = s.name();
        for (int i = 0; name == null || s.name() == null && taken.contains(name); i++) {
            name = "xattrs_" + s.column() + "_idx" + (i == 0 ? "" : Integer.toString(i));
        }
        if (taken.contains(name)) {
            if (s.ifNotExists()) {
                return name;
            }
            throw SqlState.DUPLICATE_TABLE.failure("mount " + mount + " already has an index " + name);
        }
        return namespace.createIndex(mount, name, XattrName.ofEscaped(s.attribute())).name();
    }

    private static boolean isReady(LocalNamespace namespace, String mount, String name) {
        return namespace.indexes(mount).stream().filter(index -> index.name().equals(name)).findFirst()
                .orElseThrow(() -> new NamespaceException(Reason.INDEX_NOT_FOUND,
                        "index " + name + " of mount " + mount + " was dropped while it was being built"))
                .ready();
    }

    private static void drop(LocalNamespace namespace, String mount, String name, boolean ifExists) {
        try {
            namespace.dropIndex(mount, name);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.INDEX_NOT_FOUND || !ifExists) {
                throw e;
            }
        }
    }
}
