package io.nokv.sql.change;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.SpillMap;
import io.nokv.fsmeta.api.FileType;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.scratch.RankedRows;
import java.nio.charset.StandardCharsets;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/** The order in which a statement changes entries, where the order of its rows could fail. Only the directories are sorted. */
final class EntryOrder {
    private EntryOrder() {}

    static boolean isDirectory(ChangeRows rows, Object[] row) {
        return rows.known(row, "type").equals(FileType.DIRECTORY.name());
    }

    /** Passes the directories by depth, then the other rows. A directory must exist before the rows below it would create it as their parent. */
    static void directoriesFirst(ChangeRows rows, boolean inserts, ObjIntConsumer<Object[]> action) {
        Predicate<Object[]> isDirectory = inserts
                ? row -> FileType.DIRECTORY.name().equalsIgnoreCase((String) rows.given(row, "type"))
                : row -> isDirectory(rows, row);
        try (RankedRows directories = new RankedRows(rows.scratch())) {
            rows.forEach((row, number) -> {
                if (isDirectory.test(row)) {
                    directories.put(rank(FileRow.depth((String) rows.required(row, "path")), number),
                            new Object[]{number});
                }
            });
            forEach(rows, directories, action);
        }
        rows.forEach((row, number) -> {
            if (!isDirectory.test(row)) {
                action.accept(row, number);
            }
        });
    }

    /** Passes the rows that are not directories, then each directory after all directories below it. */
    static void childrenFirst(ChangeRows rows, ObjIntConsumer<Object[]> action) {
        try (SpillMap parents = new SpillMap(rows.scratch());
                RankedRows found = new RankedRows(rows.scratch());
                RankedRows deepestFirst = new RankedRows(rows.scratch())) {
            rows.forEach((row, number) -> {
                if (isDirectory(rows, row)) {
                    parents.put(key(rows, row, rows.knownLong(row, "inode")), link(rows.knownLong(row, "parent"), 0));
                    found.put(number, new Object[]{number});
                } else {
                    action.accept(row, number);
                }
            });
            forEach(rows, found, (row, number) -> deepestFirst
                    .put(rank(Integer.MAX_VALUE - depth(rows, row, parents), number), new Object[]{number}));
            forEach(rows, deepestFirst, action);
        }
    }

    /** Returns 1 plus the number of consecutive ancestors that are deleted too, and caches it for the directories below. */
    private static int depth(ChangeRows rows, Object[] row, SpillMap parents) {
        int depth = 1;
        byte[] above = parents.get(key(rows, row, rows.knownLong(row, "parent")));
        while (above != null && depth <= rows.size()) {
            ByteReader in = new ByteReader(above);
            long parent = in.u64();
            int known = in.u32();
            depth += Math.max(1, known);
            above = known > 0 ? null : parents.get(key(rows, row, parent));
        }
        parents.put(key(rows, row, rows.knownLong(row, "inode")), link(rows.knownLong(row, "parent"), depth));
        return depth;
    }

    private static byte[] key(ChangeRows rows, Object[] row, long inode) {
        return new ByteWriter().bytes(((String) rows.known(row, "mount")).getBytes(StandardCharsets.UTF_8)).u64(inode)
                .finish();
    }

    /** @param depth 0 while it is unknown */
    private static byte[] link(long parent, int depth) {
        return new ByteWriter(Long.BYTES + Integer.BYTES).u64(parent).u32(depth).finish();
    }

    private static long rank(int level, int number) {
        return (long) level << Integer.SIZE | number;
    }

    private static void forEach(ChangeRows rows, RankedRows numbers, ObjIntConsumer<Object[]> action) {
        numbers.forEach(number -> action.accept(rows.get((Integer) number[0]), (Integer) number[0]));
    }
}
