package io.nokv.fsmeta.api;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A search of a tree for content references. */
public final class ContentSearch {
    private static final int PAGE = 1_000;

    private ContentSearch() {}

    /** Returns whether a file below {@code directory} has a kind other than NONE at {@code version}. */
    public static boolean hasReferences(Contents contents, String mount, long directory, long version) {
        return find(contents, mount, directory, version, content -> content.kind() != Content.Kind.NONE,
                Long.MAX_VALUE) != null;
    }

    /** Returns the content of a file below {@code directory} that matches, or null. It gives up after about {@code maxEntries}. */
    public static @Nullable Content find(Contents contents, String mount, long directory, long version,
            Predicate<Content> wanted, long maxEntries) {
        long left = maxEntries;
        Deque<Long> pending = new ArrayDeque<>(List.of(directory));
        while (!pending.isEmpty()) {
            long next = pending.pop();
            FileName after = null;
            do {
                ContentDirPage found = contents.readDirPlus(mount, next, after, PAGE, version);
                for (ContentPage page : found.contents()) {
                    if (page != null && wanted.test(page.content())) {
                        return page.content();
                    }
                }
                left -= found.contents().size();
                if (left <= 0) {
                    return null;
                }
                found.page().entries().stream().filter(entry -> entry.attributes().isDirectory())
                        .forEach(entry -> pending.push(entry.inode()));
                after = found.page().next();
            } while (after != null);
        }
        return null;
    }
}
