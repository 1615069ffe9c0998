package io.nokv.gateway.fuse;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.util.List;

/** The replies to STATFS. {@code find}, {@code du} and {@code rm -r} each send one. Thread-safe. */
record Capacity(Namespace namespace, String mount, MountContents contents) {
    /** The capacity that is reported for a blob store of unknown size, such as a bucket. */
    private static final long BUCKET_BYTES = 1L << 50;

    /** Replies with the usage of some directories. A quota limits the capacity only if there is one directory. */
    void answer(Request r, List<Long> directories) throws IOException {
        List<Quota> each = directories.stream().map(this::usage).toList();
        Quota used = each.size() == 1
                ? each.getFirst()
                : new Quota(mount, Namespace.ROOT_INODE, 0, 0, each.stream().mapToLong(Quota::usedBytes).sum(),
                        each.stream().mapToLong(Quota::usedInodes).sum());
        BlobTransfers.Space disk = contents.space();
        long total = disk.totalBytes() == 0 ? BUCKET_BYTES : disk.totalBytes();
        long free = disk.totalBytes() == 0 ? Math.max(0, BUCKET_BYTES - used.usedBytes()) : disk.freeBytes();
        if (used.limitBytes() > 0) {
            total = used.limitBytes();
            free = Math.clamp(used.limitBytes() - used.usedBytes(), 0, free);
        }
        long freeInodes = used.limitInodes() > 0
                ? Math.max(0, used.limitInodes() - used.usedInodes())
                : Integer.MAX_VALUE;
        r.answerCapacity(total, free, used.usedInodes() + freeInodes, freeInodes);
    }

    /** Returns the quota of a directory, or its totals if it has none. */
    private Quota usage(long directory) {
        try {
            return namespace.quota(mount, directory);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            DiskUsage totals = namespace.chargedUsage(mount, directory, 0);
            return new Quota(mount, directory, 0, 0, totals.bytes(), totals.files() + totals.directories());
        }
    }
}
