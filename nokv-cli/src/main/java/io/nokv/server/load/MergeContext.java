package io.nokv.server.load;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathList;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The state that all threads of one {@link TreeMerge} share.
 *
 * @param list the list from which the entries come; it names their lines and receives conflicts
 * @param nowNs the value of times that an entry does not give
 */
record MergeContext(Namespace namespace, String mount, LoadOptions options, PathList list, LoadCounters counters,
        long nowNs) {
    MergeContext(Namespace namespace, String mount, LoadOptions options, PathList list, LoadCounters counters) {
        this(namespace, mount, options, list, counters, Instant.EPOCH.until(Instant.now(), ChronoUnit.NANOS));
    }

    void conflict(PathEntry entry, String cause) {
        synchronized (list) {
            list.reject(entry, cause + "; pass --delete to replace it");
        }
    }

    /** Returns whether a stored attribute is removed when an entry does not have it. */
    boolean removes(XattrName name) {
        return list.attributeColumns().contains(name) || (options.delete() && list.hasAllXattrs());
    }

    boolean comparesXattrs(PathEntry entry) {
        return !entry.xattrs.isEmpty() || !list.attributeColumns().isEmpty()
                || (options.delete() && list.hasAllXattrs());
    }
}
