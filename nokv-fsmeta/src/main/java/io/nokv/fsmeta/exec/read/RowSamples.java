package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Samples of the rows that a view shows, from the keys that the store has sampled. */
public final class RowSamples {
    /** The rows of tables are large, and only their existence is needed. */
    private static final int BATCH_KEYS = 32;

    private RowSamples() {}

    /** Returns the sampled keys of a span that pass a test and exist in a view, with their repetitions. */
    public static List<byte[]> existing(TxnRunner runner, View view, Span span, int count, Predicate<byte[]> isWanted) {
        List<byte[]> sampled = runner.sampleKeys(span, count).stream().filter(isWanted).toList();
        Set<byte[]> found = new TreeSet<>(Bytes.ORDER);
        found.addAll(sampled);
        List<byte[]> distinct = List.copyOf(found);
        for (int from = 0; from < distinct.size(); from += BATCH_KEYS) {
            List<byte[]> keys = distinct.subList(from, Math.min(distinct.size(), from + BATCH_KEYS));
            List<byte[]> values = view.multiGet(keys);
            for (int i = 0; i < keys.size(); i++) {
                if (values.get(i) == null) {
                    found.remove(keys.get(i));
                }
            }
        }
        return sampled.stream().filter(found::contains).toList();
    }

    /** See {@link NamespaceView#sampleEntries}. */
    public static List<NamespaceView.EntryKey> entries(TxnRunner runner, NamespaceReads reads, long directory,
            int count) {
        Span span = directory == 0
                ? groups(reads)
                : Span.ofPrefix(Keys.kindPrefix(reads.mount, Inodes.group(directory), RowKind.DENTRY));
        return ofKind(runner, reads, span, RowKind.DENTRY, count).map(RowKey.Dentry.class::cast)
                .map(row -> new NamespaceView.EntryKey(row.parent(), row.name())).toList();
    }

    /** See {@link NamespaceView#sampleXattrs}. */
    public static List<Long> xattrs(TxnRunner runner, NamespaceReads reads, int count) {
        return ofKind(runner, reads, groups(reads), RowKind.XATTR, count).map(row -> ((RowKey.Xattr) row).inode())
                .toList();
    }

    private static Span groups(NamespaceReads reads) {
        return new Span(Keys.groupPrefix(reads.mount, Inodes.ROOT_GROUP),
                Bytes.prefixEnd(Keys.mountPrefix(reads.mount)));
    }

    private static Stream<RowKey> ofKind(TxnRunner runner, NamespaceReads reads, Span span, RowKind kind, int count) {
        LongPredicate hidden = reads.hidden(false);
        return existing(runner, reads.view, span, count, key -> {
            long group = RowKey.group(key);
            return Bytes.startsWith(key, Keys.kindPrefix(reads.mount, group, kind))
                    && !hidden.test(Inodes.directory(group));
        }).stream().map(RowKey::parse);
    }
}
