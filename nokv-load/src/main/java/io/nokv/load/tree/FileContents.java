package io.nokv.load.tree;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the whole contents of files. It reads those of the files that a walk has announced together. Not thread-safe. */
public final class FileContents {
    private static final int BATCH = 1_000;
    private static final int MAX_EXPECTED = 50_000;

    private final Namespace namespace;
    private final String mount;
    private final long version;
    private final LinkedHashSet<Long> expected = new LinkedHashSet<>();
    private final LinkedHashMap<Long, @Nullable ContentPage> fetched = new LinkedHashMap<>();

    /** Creates a reader of {@code version}, or of the latest version for 0. */
    public FileContents(Namespace namespace, String mount, long version) {
        this.namespace = namespace;
        this.mount = mount;
        this.version = version;
    }

    /** Announces that the files among these entries will be read before those that were announced earlier. */
    public void expect(List<Entry> entries) {
        entries.reversed().stream().filter(entry -> entry.attributes().type() == FileType.FILE)
                .forEach(entry -> expected.addFirst(entry.inode()));
        while (expected.size() > MAX_EXPECTED) {
            expected.removeLast();
        }
    }

    /** Returns the content of a file with all its extents, or null if the caller may not read it. */
    public @Nullable Content of(long inode) {
        if (!fetched.containsKey(inode)) {
            fetch(inode);
        }
        ContentPage page = fetched.remove(inode);
        if (page == null) {
            return null;
        }
        List<Extent> extents = new ArrayList<>(page.content().extents());
        while (page.next() != 0) {
            page = namespace.contents().read(mount, inode, page.next(), 0, Content.MAX_EXTENTS, page.version());
            extents.addAll(page.content().extents());
        }
        return page.content().withExtents(extents);
    }

    /**
     * Returns whether a file's references must be removed, because its source now has another size and so other bytes. Setting the size alone would
     * keep the old bytes, truncated or padded with zeros.
     *
     * @param content the result of {@link #of}
     */
    public static boolean isOutdated(@Nullable Content content, long oldSize, long newSize) {
        return newSize != oldSize && newSize > 0 && (content == null || content.kind() != Content.Kind.NONE);
    }

    private void fetch(long inode) {
        while (fetched.size() > 10 * BATCH) {
            fetched.pollFirstEntry();
        }
        expected.addFirst(inode);
        List<Long> wanted = expected.stream().limit(BATCH).toList();
        List<@Nullable ContentPage> pages = namespace.contents().readAll(mount, wanted, version);
        for (int i = 0; i < pages.size(); i++) {
            expected.remove(wanted.get(i));
            fetched.put(wanted.get(i), pages.get(i));
        }
    }
}
