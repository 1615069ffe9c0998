package io.nokv.fsmeta.api;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** A search of a tree for content references. */
public final class ContentSearch {
    private static final int PAGE = 1_000;

    private ContentSearch() {}

    /** Returns whether a file below {@code directory} has a kind other than NONE at {@code version}. */
    public static boolean hasReferences(Contents contents, String mount, long directory, long version) {
        Deque<Long> pending = new ArrayDeque<>(List.of(directory));
        while (!pending.isEmpty()) {
            long next = pending.pop();
            FileName after = null;
            do {
                ContentDirPage found = contents.readDirPlus(mount, next, after, PAGE, version);
                if (found.contents().stream()
                        .anyMatch(page -> page != null && page.content().kind() != Content.Kind.NONE)) {
                    return true;
                }
                found.page().entries().stream().filter(entry -> entry.attributes().isDirectory())
                        .forEach(entry -> pending.push(entry.inode()));
                after = found.page().next();
            } while (after != null);
        }
        return false;
    }
}
