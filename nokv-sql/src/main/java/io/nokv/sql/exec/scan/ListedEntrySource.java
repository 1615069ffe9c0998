package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.expr.Frame;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The entries of one mount that a list of (parent, name) pairs names, looked up in batches and in key order. */
final class ListedEntrySource implements Source {
    private final NamespaceView view;
    private final String mount;
    private final List<EntryKey> keys;
    private int requested;
    private Iterator<Entry> batch = Collections.emptyIterator();

    /** @param pairs the bounds of each pair: a point for the parent, then one for the name */
    ListedEntrySource(NamespaceView view, String mount, List<KeyBounds> pairs, Frame frame) {
        TreeSet<EntryKey> sorted = new TreeSet<>(
                Comparator.comparingLong(EntryKey::parent).thenComparing(EntryKey::name, FileName::compareTo));
        for (KeyBounds pair : pairs) {
            frame.tick();
            for (KeyRanges.Longs parent : KeyRanges.longs(pair, 0, null, frame)) {
                KeyRanges.names(pair, 1, null, frame)
                        .forEach(name -> sorted.add(new EntryKey(parent.from(), name.point())));
            }
        }
        this.view = view;
        this.mount = mount;
        this.keys = List.copyOf(sorted);
    }

    @Override
    public @Nullable Object next() {
        while (batch.hasNext() || requested < keys.size()) {
            if (!batch.hasNext()) {
                int from = requested;
                requested = Math.min(from + EntrySource.BATCH, keys.size());
                batch = view.batchLookup(mount, keys.subList(from, requested)).iterator();
            }
            Entry entry = batch.next();
            if (entry != null) {
                return entry;
            }
        }
        return null;
    }

    @Override
    public void close() {}
}
