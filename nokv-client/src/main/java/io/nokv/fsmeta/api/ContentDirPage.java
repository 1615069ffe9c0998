package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a directory with the contents of its files.
 *
 * @param contents one for each entry, as {@link Contents#readAll} returns them
 */
public record ContentDirPage(DirPage page, List<@Nullable ContentPage> contents) {
    /** Reads the contents at the version of {@code page}. Shortens the page if they are too large for one response. */
    public static ContentDirPage of(DirPage page, Contents source, String mount) {
        return of(page, source.readAll(mount, page.entries().stream().map(Entry::inode).toList(), page.version()));
    }

    /** Shortens a page to the entries whose contents were read. */
    public static ContentDirPage of(DirPage page, List<@Nullable ContentPage> contents) {
        if (contents.size() == page.entries().size()) {
            return new ContentDirPage(page, contents);
        }
        List<Entry> entries = page.entries().subList(0, contents.size());
        return new ContentDirPage(new DirPage(entries, entries.get(entries.size() - 1).name(), page.version()),
                contents);
    }
}
