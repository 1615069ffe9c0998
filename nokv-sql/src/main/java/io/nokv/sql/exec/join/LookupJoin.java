package io.nokv.sql.exec.join;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.scan.EntrySource;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.tree.FileColumns;
import io.nokv.sql.exec.tree.FileReader;
import io.nokv.sql.exec.tree.FileScan;
import io.nokv.sql.expr.Expr;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Joins each left row with the rows of a table whose whole key it names, or with the files of an inode, 256 left rows per round: one batch of lookups
 * per mount. Keeps the order of the left side.
 */
public final class LookupJoin {
    private static final int LEFT_ROWS_PER_BATCH = 256;
    /** The first round is small, so that a limit above does not pay for a whole batch. In a cluster, a second round costs more. */
    private static final int FIRST_BATCH = 16;

    private final NamespaceTable table;
    private final KeyBounds bounds;
    private final boolean byInode;
    private final TableColumn.Reader[] readers;
    private final JoinKind kind;
    private final Expr condition;
    private final Expr asOf;
    private final boolean withXattrs;
    private final boolean isLeftRepeatable;
    private final InodeRows needed;
    /** Null for another table. */
    private final FileColumns fileColumns;

    /**
     * @param table entries, files, dentries or inodes
     * @param bounds points for the whole key, over the left row
     * @param byInode whether the table is files, and the bounds have an inode in place of the path
     * @param columns of the right side
     * @param condition over left and right fields; null: none
     * @param isLeftRepeatable false if reading a left row locks it or has another effect, so the first batch must stay small
     * @param needed the rows that the expressions over a match read
     */
    public LookupJoin(NamespaceTable table, KeyBounds bounds, boolean byInode, int[] columns, JoinKind kind,
            Expr condition, Expr asOf, boolean isLeftRepeatable, InodeRows needed) {
        this.needed = needed;
        this.isLeftRepeatable = isLeftRepeatable;
        this.table = table;
        this.bounds = bounds;
        this.byInode = byInode;
        this.readers = RowReader.readers(table.columns(), columns);
        this.kind = kind;
        this.condition = condition;
        this.asOf = asOf;
        this.withXattrs = table == NamespaceTable.FILES && FileScan.readsXattrs(columns);
        this.fileColumns = table == NamespaceTable.FILES ? new FileColumns(columns) : null;
    }

    /** Whether rows of this table can be looked up by key in batches. */
    public static boolean supports(NamespaceTable table) {
        return switch (table) {
            case ENTRIES, FILES, DENTRIES, INODES -> true;
            case MOUNTS, XATTRS, CONTENTS, EXTENTS, INDEXES, QUOTAS, OWNER_QUOTAS, SNAPSHOTS, SESSIONS, OPEN_FILES,
                    LOCKS, SUBTREES, SOURCES, IMPORTS, UNREAD_DIRECTORIES, KEPT_ATTRIBUTES, CHANGES, JOURNALS,
                    CONSUMERS, SET_ASIDE_CHANGES ->
                false;
        };
    }

    /** What one left row asks for: where its answers will be. */
    private record Wanted(String mount, Object key) {}

    private record Match(String mount, Object row) {}

    private record Fetched(Object[] leftRow, List<Match> matches) {}

    /** Returns the join of some left rows. */
    public Operator after(Operator left) {
        return (StreamingOperator) (x, request) -> over(left.open(x, request.ordered().through(this::after)), x);
    }

    private Cursor over(Cursor input, Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        AccessPath.LOOKUP.record(x);
        return new Cursor() {
            private final ArrayDeque<Object[]> ready = new ArrayDeque<>();
            private final ArrayDeque<Fetched> fetched = new ArrayDeque<>();
            private int batch = view.hasRegions() && isLeftRepeatable ? LEFT_ROWS_PER_BATCH : FIRST_BATCH;
            private boolean ended;

            @Override
            public Object[] next() {
                while (ready.isEmpty() && !(ended && fetched.isEmpty())) {
                    if (fetched.isEmpty()) {
                        round();
                    } else {
                        emit(fetched.poll());
                    }
                }
                return ready.poll();
            }

            private void round() {
                List<Object[]> leftRows = new ArrayList<>(batch);
                List<List<Wanted>> wanted = new ArrayList<>(batch);
                int keys = 0;
                int pairs = 0;
                // A row with the keys of the row before it shares that row's lookup.
                int[] lookupOf = new int[batch];
                while (leftRows.size() < batch && pairs < EntrySource.BATCH) {
                    x.tick();
                    Object[] row = input.next();
                    if (row == null) {
                        ended = true;
                        break;
                    }
                    leftRows.add(row);
                    List<Wanted> keysOfRow = keys(row, x);
                    if (wanted.isEmpty() || !keysOfRow.equals(wanted.getLast())) {
                        keys += keysOfRow.size();
                        wanted.add(keysOfRow);
                    }
                    lookupOf[leftRows.size() - 1] = wanted.size() - 1;
                    pairs += keysOfRow.size();
                }
                batch = LEFT_ROWS_PER_BATCH;
                x.examine(keys);
                x.views().addReadCost(
                        ((byInode ? ReadCost.NAMES_FETCH : ReadCost.ENTRY_FETCH) - 1L) * keys + pairs - keys);
                List<List<Match>> found = fetch(x, view, wanted);
                for (int i = 0; i < leftRows.size(); i++) {
                    fetched.add(new Fetched(leftRows.get(i), found.get(lookupOf[i])));
                }
            }

            /** Joins one left row, so that many rows with the same much-linked file do not multiply in memory. */
            private void emit(Fetched one) {
                Object[] leftRow = one.leftRow;
                boolean matched = false;
                for (Match match : one.matches) {
                    Object[] right = RowReader.read(readers, match.mount, match.row);
                    Object[] row = JoinKind.concat(leftRow, right, right.length);
                    if (condition != null && !condition.holds(row, x)) {
                        continue;
                    }
                    matched = true;
                    if (!kind.showsRight()) {
                        break;
                    }
                    ready.add(row);
                }
                if (matched ? kind == JoinKind.SEMI : kind == JoinKind.ANTI) {
                    ready.add(leftRow);
                } else if (!matched && kind == JoinKind.LEFT) {
                    ready.add(JoinKind.concat(leftRow, null, readers.length));
                }
            }

            @Override
            public void close() {
                ended = true;
                ready.clear();
                fetched.clear();
                input.close();
            }
        };
    }

    private List<Wanted> keys(Object[] row, Execution x) {
        List<Wanted> keys = new ArrayList<>(1);
        for (String mount : KeyRanges.texts(bounds, 0, row, x)) {
            if (table == NamespaceTable.FILES && !byInode) {
                KeyRanges.texts(bounds, 1, row, x).forEach(path -> keys.add(new Wanted(mount, path)));
                continue;
            }
            for (KeyRanges.Longs number : KeyRanges.longs(bounds, 1, row, x)) {
                if (table == NamespaceTable.INODES || byInode) {
                    keys.add(new Wanted(mount, number.from()));
                    continue;
                }
                for (KeyRanges.Names name : KeyRanges.names(bounds, 2, row, x)) {
                    keys.add(new Wanted(mount, new EntryKey(number.from(), name.point())));
                }
            }
        }
        return keys;
    }

    /** Returns the rows that each list of keys matches. */
    private List<List<Match>> fetch(Execution x, NamespaceView view, List<List<Wanted>> wanted) {
        TreeMap<String, List<Object>> keysByMount = new TreeMap<>();
        for (List<Wanted> row : wanted) {
            for (Wanted one : row) {
                keysByMount.computeIfAbsent(one.mount, _ -> new ArrayList<>()).add(one.key);
            }
        }
        TreeMap<String, java.util.Iterator<?>> answers = new TreeMap<>();
        keysByMount.forEach((mount, keys) -> answers.put(mount, lookUp(x, view, mount, keys).iterator()));
        List<List<Match>> found = new ArrayList<>(wanted.size());
        for (List<Wanted> row : wanted) {
            List<Match> ofRow = new ArrayList<>(row.size());
            for (Wanted one : row) {
                Object answer = answers.get(one.mount).next();
                if (answer instanceof List<?> names) {
                    names.forEach(file -> ofRow.add(new Match(one.mount, file)));
                } else if (answer != null) {
                    ofRow.add(new Match(one.mount, answer));
                }
            }
            found.add(ofRow);
        }
        return found;
    }

    /** Returns for each key its row, the list of an inode's files, or null. */
    private List<?> lookUp(Execution x, NamespaceView view, String mount, List<Object> keys) {
        try {
            List<Object> all = new ArrayList<>(keys.size());
            for (int from = 0; from < keys.size(); from += EntrySource.BATCH) {
                List<Object> part = keys.subList(from, Math.min(keys.size(), from + EntrySource.BATCH));
                if (table == NamespaceTable.INODES) {
                    all.addAll(view.batchGetAttr(mount, part.stream().map(k -> (Long) k).toList()));
                } else if (byInode) {
                    all.addAll(filesOf(x, view, mount, part.stream().map(k -> (Long) k).toList()));
                } else if (table == NamespaceTable.FILES) {
                    FileReader reader = FileReader.of(this, x, view, mount);
                    List<FileRow> files = reader.lookUp(part.stream().map(k -> (String) k).toList(), fileColumns);
                    complete(reader, files);
                    all.addAll(files);
                } else {
                    all.addAll(view.batchLookup(mount, part.stream().map(k -> (EntryKey) k).toList()));
                }
            }
            return all;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.MOUNT_NOT_FOUND) {
                return java.util.Collections.nCopies(keys.size(), null);
            }
            throw e;
        }
    }

    private void complete(FileReader reader, List<FileRow> files) {
        reader.prefetch(files, needed);
        if (withXattrs) {
            reader.addXattrs(files);
        }
    }

    private List<List<FileRow>> filesOf(Execution x, NamespaceView view, String mount, List<Long> inodes) {
        FileReader reader = FileReader.of(this, x, view, mount);
        List<FileRow> files = reader.lookUpInodes(inodes.stream().distinct().toList());
        complete(reader, files);
        Map<Long, List<FileRow>> ofInode = files.stream().collect(Collectors.groupingBy(file -> file.entry().inode()));
        // The round has counted one row for each key.
        x.examine(files.size() - ofInode.size());
        return inodes.stream().map(ofInode::get).toList();
    }
}
