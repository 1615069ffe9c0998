package io.nokv.server.imports;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.server.trees.DirectoryPages;
import java.util.Iterator;
import java.util.function.Consumer;

/** The entries that a directory of the namespace has, asked for in ascending order of names; reads pages as it goes. */
final class ExistingEntries {
    private final DirectoryPages pages;
    private final long directory;
    private DirPage last;
    private Iterator<Entry> page;
    private Entry ahead;
    private final Consumer<Entry> others;

    /** @param others takes the entries that nobody asks for */
    ExistingEntries(DirectoryPages pages, long directory, Consumer<Entry> others) {
        this.others = others;
        this.pages = pages;
        this.directory = directory;
        // At once, so that the version is older than any change of the import in this directory.
        this.last = pages.first(directory);
        this.page = last.entries().iterator();
    }

    /** The entry of this name, or null. Names must come in ascending order. */
    Entry find(FileName name) {
        while (true) {
            if (ahead == null) {
                ahead = next();
                if (ahead == null) {
                    return null;
                }
            }
            int order = ahead.name().compareTo(name);
            if (order > 0) {
                return null;
            }
            Entry candidate = ahead;
            ahead = null;
            if (order == 0) {
                return candidate;
            }
            others.accept(candidate);
        }
    }

    /** Nobody asks for more. */
    void end() {
        for (Entry rest = ahead != null ? ahead : next(); rest != null; rest = next()) {
            others.accept(rest);
        }
        ahead = null;
    }

    private Entry next() {
        while (!page.hasNext()) {
            if (last.next() == null) {
                return null;
            }
            last = pages.next(directory, last);
            page = last.entries().iterator();
        }
        return page.next();
    }
}
