package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.testing.Tier;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups and first rows that are found without making rows are those that rows give. */
@Tag(Tier.INTEGRATION)
final class EntryColumnsTest {
    private static final int NAMES = 150;
    private static final int STATEMENTS = 60;
    /** True of every entry, but only a row can tell. */
    private static final String BY_ROWS = " AND 100 / (size + 1) >= 0";

    private Random random;

    private String pick(String... of) {
        return of[random.nextInt(of.length)];
    }

    /** Bytes that are text, parts of characters, dots and backslashes. */
    private FileName name() {
        byte[] name = new byte[1 + random.nextInt(12)];
        for (int i = 0; i < name.length; i++) {
            name[i] = (byte) (random.nextInt(3) > 0 ? "ab.x\\5".charAt(random.nextInt(6)) : 0x80 + random.nextInt(100));
        }
        name[0] = 'n';
        return FileName.of(name);
    }

    private String statement(String further) {
        String from = " FROM " + pick("entries", "entries", "TABLE(READDIRPLUS('/d'))") + " WHERE "
                + pick("size >= 0", "size > 3", "size IN (1, 5, 6)", "type <> 'FILE'", "name LIKE '%.a'", "name > 'nb'",
                        "mount = 'm'", "parent = 16777216")
                + further;
        if (random.nextInt(3) == 0) {
            return "SELECT " + pick("name, size, uid, type", "size, mtime, uid", "split_part(name, '.', 1), size, uid")
                    + from + " ORDER BY " + pick("size", "size DESC", "uid, size DESC", "mtime DESC", "size DESC, uid")
                    + " LIMIT "
                    + random.nextInt(20) + " OFFSET " + random.nextInt(3);
        }
        String group = pick("", "type", "name", "name_bytes", "mode", "uid, type", "mtime", "name, size",
                "split_part(name, '.', " + (1 + random.nextInt(4)) + ")", "split_part(name, 'x', 2)",
                "split_part(name, '" + pick("5", "\\", "a", "..", "") + "', 1)", "split_part(name, '.', -1), size");
        return "SELECT " + (group.isEmpty() ? "" : group + ", ")
                + pick("count(*)", "sum(size), count(uid)", "min(name), max(size)", "min(size), max(type), max(mode)",
                        "avg(size)", "sum(mode), max(mtime)", "count(*) FILTER (WHERE size > 2)", "count(name_bytes)",
                        "count(DISTINCT size), count(DISTINCT name)", "count(*), string_agg(DISTINCT type, ',')")
                + from + (group.isEmpty() ? "" : " GROUP BY " + group);
    }

    /** Returns the fewest bytes that this thread allocates in one of several executions. */
    private static long allocated(SqlUnderTest sql, String query) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long fewest = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            sql.lines(query);
            fewest = Math.min(fewest, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return fewest;
    }

    @Test
    void groupingByAPartOfTheNameCreatesNoRows() {
        int files = 2_000;
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            sql.update("INSERT INTO entries (parent, name) SELECT INODE_OF('/'), i || '.x' FROM generate_series(1, "
                    + files + ") g (i)");
            // Only a position from the end needs a row.
            long withRows = allocated(sql, "SELECT split_part(name, '.', -1), count(*) FROM entries GROUP BY 1");
            long without = allocated(sql, "SELECT split_part(name, '.', 2), count(*) FROM entries GROUP BY 1");
            assertTrue(without < withRows / 3, without + " bytes without rows, " + withRows + " with rows");
        }
    }

    @Test
    void columnsGiveWhatRowsDo() throws Exception {
        Replay.run(getClass(), "columnsGiveWhatRowsDo", entropy -> {
            random = new Random(entropy.nextLong());
            try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
                long directory = sql.fs.mkdir(NamespaceUnderTest.ROOT, "d");
                long file = sql.fs.file(directory, "linked");
                Set<FileName> names = new HashSet<>();
                for (int i = 0; i < NAMES; i++) {
                    long parent = random.nextBoolean() ? directory : NamespaceUnderTest.ROOT;
                    FileName name = name();
                    if (names.add(name)) {
                        sql.fs.apply(random.nextInt(10) == 0
                                ? new Mutation.Link(NamespaceUnderTest.MOUNT, file, parent, name)
                                : new Mutation.Create(NamespaceUnderTest.MOUNT, parent, name,
                                        random.nextInt(10) == 0 ? NewInode.directory(0700) : NewInode.file(0644)));
                    }
                }
                for (int size = 0; size < 8; size++) {
                    sql.update("UPDATE entries SET size = ?, uid = ? WHERE type = 'FILE' AND inode % 8 = ?", size,
                            random.nextInt(3), size);
                }
                for (int i = 0; i < STATEMENTS; i++) {
                    long seed = random.nextLong();
                    random.setSeed(seed);
                    String columns = statement("");
                    random.setSeed(seed);
                    String rows = statement(BY_ROWS);
                    assertEquals(sql.lines(rows), sql.lines(columns), columns);
                }
            }
        });
    }
}
