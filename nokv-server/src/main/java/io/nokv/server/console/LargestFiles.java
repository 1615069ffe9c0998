package io.nokv.server.console;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;

/** The files of one directory that fill the most space. A large directory is answered in several pages, each with the largest of its part. */
final class LargestFiles {
    /** What a page may take. */
    private static final long PAGE_NANOS = 300_000_000L;
    private static final int MOST = 50;
    /** Entries between two looks at the clock. */
    private static final int STRIDE = 1_000;

    private LargestFiles() {}

    /** @param name escaped as everywhere */
    record File(String name, long bytes) {}

    /** @param next where the next page begins; null at the end */
    record Page(List<File> files, String next) {}

    /** @param next of the page before; null for the first one */
    static Page of(LocalNamespace namespace, String mount, String path, String next, boolean isAllocated) {
        ToLongFunction<Entry> bytes = entry -> isAllocated
                ? entry.attributes().facts().countedBytes()
                : entry.attributes().size();
        long began = System.nanoTime();
        PriorityQueue<Entry> largest = new PriorityQueue<>(
                Comparator.comparingLong(bytes));
        String goesOn = null;
        try (NamespaceView view = namespace.view(0)) {
            long directory = view.lookupPath(mount, NameEscapes.unescape(path), true).inode();
            FileName from = next == null ? null : FileName.of(NameEscapes.unescape(next));
            try (Rows<Entry> entries = view.scanEntries(mount, new EntryRange(directory, from, directory + 1, null),
                    true)) {
                int read = 0;
                for (Entry entry = entries.next(); entry != null && goesOn == null; entry = entries.next()) {
                    if (++read % STRIDE == 0 && System.nanoTime() - began > PAGE_NANOS) {
                        goesOn = NameEscapes.escape(entry.name().bytes());
                    } else if (!entry.attributes().isDirectory()) {
                        largest.add(entry);
                        if (largest.size() > MOST) {
                            largest.remove();
                        }
                    }
                }
            }
        }
        List<File> files = new ArrayList<>();
        largest.forEach(entry -> files
                .add(new File(NameEscapes.escape(entry.name().bytes()), bytes.applyAsLong(entry))));
        files.sort(Comparator.comparingLong(File::bytes).reversed().thenComparing(File::name));
        return new Page(files, goesOn);
    }
}
