package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.exec.bounds.KeyRanges;
import java.util.Iterator;
import java.util.List;

/** All names of some inodes of one mount, in batches. */
final class NameSource implements Source {
    private static final int BATCH = 256;

    private final NamespaceView view;
    private final String mount;
    private final List<Long> inodes;
    private int at;
    private Iterator<Entry> batch = List.<Entry>of().iterator();

    NameSource(NamespaceView view, String mount, List<KeyRanges.Longs> inodes) {
        this.view = view;
        this.mount = mount;
        this.inodes = inodes.stream().map(KeyRanges.Longs::from).toList();
    }

    @Override
    public Object next() {
        while (!batch.hasNext()) {
            if (at == inodes.size()) {
                return null;
            }
            int to = Math.min(inodes.size(), at + BATCH);
            batch = view.namesOf(mount, inodes.subList(at, to)).iterator();
            at = to;
        }
        return batch.next();
    }

    @Override
    public void close() {}
}
