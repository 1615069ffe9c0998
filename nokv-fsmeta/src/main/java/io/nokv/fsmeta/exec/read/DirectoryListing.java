package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Pages of one directory: one scan of its D rows, and one further read for what is not embedded. */
public final class DirectoryListing {
    /** A listing reads this many rows one by one, and then runs of rows. A small directory thus allocates no buffer. */
    private static final int SINGLE_ROWS = 8;
    private static final int RUN_ROWS = 48;

    /** @param more whether the directory goes on after them */
    public record Page(List<Found> dentries, boolean more) {}

    private DirectoryListing() {}

    /** Entries after {@code after} (null: from the start), at most {@code limit}. NOT_FOUND, NOT_A_DIRECTORY. */
    public static Page read(NamespaceReads reads, long directory, FileName after, int limit) {
        return from(reads, directory, after == null ? Bytes.EMPTY : Bytes.successor(after.bytes()), limit);
    }

    /** Returns the keys of a directory's entries after a name, or of all its entries for null. */
    public static Span spanAfter(long mount, long directory, FileName after) {
        byte[] prefix = Keys.kindPrefix(mount, Inodes.group(directory), RowKind.DENTRY);
        return new Span(after == null ? prefix : Bytes.concat(prefix, Bytes.successor(after.bytes())),
                Keys.kindEnd(mount, Inodes.group(directory), RowKind.DENTRY));
    }

    /** As {@link #read}, from {@code start} on, which need not be a name. */
    public static Page from(NamespaceReads reads, long directory, byte[] start, int limit) {
        if (!Inodes.mayBeDirectory(directory)) {
            throw reads.notADirectory(directory);
        }
        byte[] prefix = Keys.kindPrefix(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        byte[] from = Bytes.concat(prefix, start);
        byte[] end = Keys.kindEnd(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        List<Found> dentries = new ArrayList<>(Math.min(limit, Limits.BATCH));
        boolean more = false;
        KeyValues run = null;
        Slice key = new Slice();
        Slice value = new Slice();
        try (View.Rows rows = reads.view.scan(from, end, false)) {
            while (rows.next()) {
                if (dentries.size() == limit) {
                    more = true;
                    break;
                }
                rows.lendKey(key);
                rows.lendValue(value);
                dentries.add(decode(directory, prefix, key, value, rows));
                if (dentries.size() >= SINGLE_ROWS) {
                    run = run == null ? new KeyValues(RUN_ROWS) : run;
                    run.clear(limit - dentries.size());
                    rows.take(prefix, run);
                    for (int i = 0; i < run.count(); i++) {
                        dentries.add(decode(directory, prefix, run, i));
                    }
                }
            }
        }
        if (dentries.isEmpty()) {
            reads.requireDirectory(directory);
        }
        return new Page(dentries, more);
    }

    private static Found decode(long directory, byte[] prefix, byte[] key, byte[] value, long version) {
        return new Found(directory, Keys.nameOfDentry(key, prefix.length),
                NamespaceReads.decoded(key, value, v -> DentryRecord.decode(v, directory)), version);
    }

    private static Found decode(long directory, byte[] prefix, Slice key, Slice value, View.Rows rows) {
        try {
            return new Found(directory, FileName.ofRange(key.array(), key.from() + prefix.length, key.to()),
                    DentryRecord.decode(new ByteReader(value.array(), value.from(), value.to() - value.from()),
                            directory),
                    rows.version());
        } catch (NokvException | NamespaceException _) {
            // Decodes the damaged row again, so that the error names its key.
            return decode(directory, prefix, rows.key(), rows.value(), rows.version());
        }
    }

    private static Found decode(long directory, byte[] prefix, KeyValues run, int i) {
        int from = run.valueFrom()[i];
        int to = run.valueTo()[i];
        try {
            return new Found(directory, FileName.ofRange(run.keys(), run.keyFrom()[i], run.keyTo()[i]),
                    DentryRecord.decode(new ByteReader(run.values(), from, to - from), directory), run.versions()[i]);
        } catch (NokvException | NamespaceException _) {
            // Decodes the damaged row again, so that the error names its key.
            return decode(directory, prefix,
                    Bytes.concat(prefix, Arrays.copyOfRange(run.keys(), run.keyFrom()[i], run.keyTo()[i])),
                    Arrays.copyOfRange(run.values(), from, to), run.versions()[i]);
        }
    }

    /** The last entry of an existing directory; null when it is empty. */
    static Found last(NamespaceReads reads, long directory) {
        byte[] prefix = Keys.kindPrefix(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        byte[] end = Keys.kindEnd(reads.mount, Inodes.group(directory), RowKind.DENTRY);
        try (View.Rows rows = reads.view.scan(prefix, end, true)) {
            return rows.next() ? decode(directory, prefix, rows.key(), rows.value(), rows.version()) : null;
        }
    }

    private static void checkLimit(int limit) {
        if (limit < 1 || limit > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "page size must be between 1 and " + Namespace.MAX_PAGE + " entries, not " + limit);
        }
    }

    public static NamePage names(NamespaceReads reads, long directory, FileName after, int limit) {
        checkLimit(limit);
        Page page = read(reads, directory, after, limit);
        List<NamePage.Item> items = new ArrayList<>(page.dentries.size());
        for (Found found : page.dentries) {
            items.add(new NamePage.Item(found.name(), found.inode(), found.record().type()));
        }
        return new NamePage(items, next(page), reads.view.version());
    }

    public static DirPage entries(NamespaceReads reads, long directory, FileName after, int limit) {
        checkLimit(limit);
        Page page = read(reads, directory, after, limit);
        List<Entry> entries = EntryBatch.entries(reads, page.dentries);
        return new DirPage(entries, next(page), reads.view.version());
    }

    /** One page after the other until there are {@code limit} entries; null for what is no directory. */
    public static List<DirPage> pages(NamespaceReads of, List<Long> directories, int limit) {
        checkLimit(limit);
        List<Long> valid = directories.stream().filter(directory -> directory > 0 && Inodes.mayBeDirectory(directory))
                .toList();
        NamespaceReads reads = TreeReadAhead.of(of, 1, _ -> true, valid);
        if (reads != of) {
            reads.view.remote().prefetch(valid.stream().map(directory -> Keys.directory(of.mount, directory)).toList());
        }
        List<DirPage> pages = new ArrayList<>();
        int left = limit;
        for (long directory : directories) {
            if (left == 0) {
                break;
            }
            boolean exists = reads.directory(directory) != null;
            DirPage page = exists ? entries(reads, directory, null, left) : null;
            left -= exists ? page.entries().size() : 0;
            pages.add(page);
        }
        return pages;
    }

    private static FileName next(Page page) {
        return page.more ? page.dentries.get(page.dentries.size() - 1).name() : null;
    }
}
