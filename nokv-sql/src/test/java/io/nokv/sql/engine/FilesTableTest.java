package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The table {@code files} on random trees: bounded walks find what a filter over all rows finds, and a page reads few rows. */
final class FilesTableTest {
    /** Includes characters that sort before and after the slash. */
    private static final List<String> NAMES = List.of("a", "a.b", "a-", "a0", "ab", "b", "b b", "é", "a%", "_");

    private static String path(Random random) {
        return IntStream.rangeClosed(0, random.nextInt(4)).mapToObj(_ -> "/" + NAMES.get(random.nextInt(NAMES.size())))
                .collect(Collectors.joining());
    }

    private static String prefix(Random random) {
        String path = path(random) + "/";
        return path.substring(0, 1 + random.nextInt(path.length()));
    }

    private static String condition(Random random) {
        String bound = "'" + prefix(random) + "'";
        return switch (random.nextInt(10)) {
            case 0 -> "path = " + bound;
            case 1 -> "path LIKE '" + prefix(random) + List.of("%", "%b", "_/%").get(random.nextInt(3)) + "'";
            case 2 -> "path " + List.of("<", "<=", ">", ">=").get(random.nextInt(4)) + " " + bound;
            case 3 -> "starts_with(path, " + bound + ")";
            case 4 -> "path_matches(path, '" + prefix(random)
                    + List.of("*", "*/a*", "/**", "/**/b", "?/{a,b}").get(random.nextInt(5)) + "')";
            case 5 -> "path ~ '^" + prefix(random) + List.of("", "?b", "*$", "|b$").get(random.nextInt(4)) + "'";
            case 6 -> "depth " + List.of("<", "=", ">").get(random.nextInt(3)) + " " + random.nextInt(4);
            case 7 -> "(" + condition(random) + " OR " + condition(random) + ")";
            default -> condition(random) + " AND " + condition(random);
        };
    }

    @ParameterizedTest
    @EnumSource(names = "KV")
    void boundedWalksFindWhatAFilterFinds(TestStore store) throws Exception {
        Replay.run(getClass(), "boundedWalksFindWhatAFilterFinds", entropy -> {
            Random random = new Random(entropy.nextLong());
            try (SqlUnderTest sql = SqlUnderTest.open(store)) {
                for (int i = 0; i < 60; i++) {
                    sql.update("INSERT INTO files (path, type) VALUES (?, 'DIRECTORY') ON CONFLICT DO NOTHING",
                            path(random));
                }
                sql.update(
                        "INSERT INTO files (path) SELECT path || '/' || n FROM files, (VALUES ('a'), ('a.b')) v(n) WHERE length(path) % 3 = 0 ON CONFLICT DO NOTHING");
                sql.update(
                        "CREATE TEMP TABLE model AS SELECT '/' || ltrim(path, '/') AS path, depth, inode FROM SUBTREE('/') WHERE depth > 0");
                for (int i = 0; i < Tier.size(40, 500); i++) {
                    String rest = " WHERE " + condition(random) + " ORDER BY path"
                            + (random.nextBoolean() ? " DESC" : "") + (random.nextBoolean() ? " LIMIT 5" : "");
                    assertEquals(sql.lines("SELECT path, inode FROM model" + rest),
                            sql.lines("SELECT path, inode FROM files" + rest), rest);
                }
                assertEquals(sql.lines("SELECT path, inode FROM model ORDER BY 1"),
                        sql.lines("SELECT m.path, f.inode FROM model m JOIN files f ON f.path = m.path ORDER BY 1"));
            }
        });
    }

    @Test
    void aPageAndAPrefixReadOnlyTheirPartOfTheTree() {
        LongAdder reads = new LongAdder();
        try (NamespaceUnderTest fs = TestStore.KV.namespace();
                NokvSqlEngine engine = NokvSqlEngine.open(counting(LocalNamespace.class, fs.namespace(), reads),
                        fs.ports);
                SqlSession session = engine.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""))) {
            count(session,
                    "INSERT INTO files (path) SELECT '/d' || i % 10 || '/e' || i % 100 || '/f' || i FROM generate_series(1, 3000) g(i)");
            for (String part : List.of("path > '/d7/e47/f' ORDER BY path LIMIT 30",
                    "path LIKE '/d7/e47/%'", "path_matches(path, '/*/e47/*')")) {
                reads.reset();
                assertEquals(30, count(session, "SELECT path, size FROM files WHERE " + part), part);
                assertTrue(reads.sum() >= 30 && reads.sum() < 600, () -> part + ": " + reads + " calls");
            }
        }
    }

    private static int count(SqlSession session, String statement) {
        try (SqlResult result = session.execute(session.prepare(statement), List.of(), 1, 0, 0)) {
            int rows = 0;
            while (result.updateCount() < 0 && result.next() != null) {
                rows++;
            }
            return rows;
        }
    }

    /** Counts the calls of the namespace, of its views and of their cursors, and the entries in blocks. */
    private static <T> T counting(Class<T> type, Object target, LongAdder calls) {
        return type.cast(
                Proxy.newProxyInstance(Rows.class.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
                    calls.increment();
                    Object result = method.invoke(target, arguments);
                    calls.add(result instanceof EntryBlock block ? block.count() : 0);
                    Class<?> returned = result instanceof Rows<?> ? Rows.class : method.getReturnType();
                    return result != null
                            && (returned == NamespaceView.class || returned == Rows.class
                                    || returned == LongFunction.class)
                                            ? counting(returned, result, calls)
                                            : result;
                }));
    }
}
