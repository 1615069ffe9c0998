package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The inodes of a snapshot that the kernel knows. They include the content references of files, up to a limit on their bytes. Thread-safe. */
final class SnapshotInodes {
    private static final int INODE_BYTES = 300;
    private static final int PAGE_BYTES = 300;
    private static final int EXTENT_BYTES = 80;

    /**
     * An inode, with the number of times that the kernel has received it.
     *
     * @param content null unless it is a regular file whose references are cached
     * @param acls null unless the inode was listed
     */
    record Known(Entry entry, @Nullable ContentPage content, @Nullable ListedAcls acls, long lookups) {}

    private final Map<Long, Known> known = new ConcurrentHashMap<>();
    final InodeLimit<Known> limit = new InodeLimit<>(known, INODE_BYTES, Known::entry);
    private final long maxContentBytes;
    private final AtomicLong contentBytes = new AtomicLong();

    SnapshotInodes(long maxContentBytes) {
        this.maxContentBytes = maxContentBytes;
    }

    /** Counts one lookup of an inode. */
    void add(Entry entry, @Nullable ContentPage content, @Nullable ListedAcls acls) {
        known.compute(entry.inode(), (_, before) -> before == null
                ? new Known(entry, reserve(content), acls, 1)
                : new Known(before.entry, before.content == null ? reserve(content) : before.content,
                        before.acls == null ? acls : before.acls, before.lookups + 1));
    }

    private @Nullable ContentPage reserve(@Nullable ContentPage content) {
        long bytes = bytesOf(content);
        if (contentBytes.addAndGet(bytes) <= maxContentBytes) {
            return content;
        }
        contentBytes.addAndGet(-bytes);
        return null;
    }

    private static long bytesOf(@Nullable ContentPage page) {
        if (page == null) {
            return 0;
        }
        Content content = page.content();
        return PAGE_BYTES + (long) EXTENT_BYTES * content.extents().size() + content.data().length
                + content.location().length() + content.checksum().length() + content.versionId().length()
                + content.etag().length();
    }

    void forget(long inode, long lookups) {
        known.computeIfPresent(inode, (_, before) -> {
            if (before.lookups > lookups) {
                return new Known(before.entry, before.content, before.acls, before.lookups - lookups);
            }
            contentBytes.addAndGet(-bytesOf(before.content));
            return null;
        });
    }

    /** @throws Errno.Refusal ESTALE if the kernel does not know the inode */
    Known get(long inode) {
        Known found = known.get(inode);
        if (found == null) {
            throw new Errno.Refusal(Errno.ESTALE);
        }
        return found;
    }

    List<Long> all() {
        return List.copyOf(known.keySet());
    }
}
