package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A scan that skips to the wanted names of each directory finds what a scan of all names does. */
@Tag(Tier.INTEGRATION)
final class SkippedNamesTest {
    private static final int DIRECTORIES = 40;
    private static final int STATEMENTS = 40;

    private Random random;

    private String name() {
        return Integer.toString(random.nextInt(1 << random.nextInt(10)), 4);
    }

    private String condition() {
        String name = "'" + name() + "'";
        return switch (random.nextInt(6)) {
            case 0 -> "name = " + name;
            case 1 -> "name IN (" + name + ", '" + name() + "', 'a/b')";
            case 2 -> "name LIKE '" + name() + (random.nextBoolean() ? "%'" : "%1'");
            case 3 -> "name > " + name;
            case 4 -> "name <= " + name;
            default -> "parent > 100000000 AND name BETWEEN " + name + " AND '" + name() + "'";
        };
    }

    private void compare(SqlUnderTest sql, SqlSession session) {
        for (int i = 0; i < STATEMENTS; i++) {
            String condition = condition();
            String select = "SELECT parent, name, inode FROM entries WHERE ";
            assertEquals(sql.rows(session, select + condition.replace("name", "lower(name)")),
                    sql.rows(session, select + condition), condition);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "KV")
    void skippingFindsTheSame(TestStore store) throws Exception {
        Replay.run(getClass(), "skippingFindsTheSame", entropy -> {
            random = new Random(entropy.nextLong());
            try (SqlUnderTest sql = SqlUnderTest.open(store)) {
                for (int d = 0; d < DIRECTORIES; d++) {
                    long directory = sql.fs.mkdir(NamespaceUnderTest.ROOT, "d" + d);
                    TreeSet<String> names = new TreeSet<>();
                    for (int f = random.nextInt(1 << random.nextInt(9)); f > 0; f--) {
                        names.add(name());
                    }
                    names.forEach(name -> sql.fs.file(directory, name));
                }
                assertTrue(sql.explain("SELECT inode FROM entries WHERE name = '1'").toString()
                        .contains("in each directory[name = '1']"));
                ((KvTxnRunner) sql.fs.runner).kv().collectGarbage();
                sql.update("DELETE FROM entries WHERE type = 'FILE' AND inode % 17 = 0");
                compare(sql, sql.session);

                sql.update("BEGIN");
                sql.update("DELETE FROM entries WHERE type = 'FILE' AND inode % 3 = 0");
                compare(sql, sql.session);
            }
        });
    }
}
