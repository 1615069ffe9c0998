package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.input.InputOptions;
import io.nokv.load.list.ListFiles;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.ListReader;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.trees.JsonLines;
import io.nokv.server.trees.RandomTree;
import io.nokv.server.trees.Trees;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads shuffled exports of random trees in small batches, and compares the result with the source. */
@Tag(Tier.INTEGRATION)
class ListLoadTest {
    private static final int ROUNDS = Tier.size(2, 100);
    private static final int ENTRIES = 80;

    private static Database database;
    private static Namespace namespace;

    @BeforeAll
    static void open(@TempDir Path directory) {
        database = Database.open(directory.resolve("data"), DatabaseOptions.defaults());
        namespace = database.namespace();
    }

    @AfterAll
    static void close() {
        assertTrue(database.check(finding -> fail(finding.toString())).clean());
        database.close();
    }

    private static String shuffledExport(String mount, Random random) {
        RandomTree.make(namespace, mount, random, ENTRIES);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonLines lines = new JsonLines(out)) {
            Trees.export(namespace, List.of(mount), new byte[]{'/'}, 0, lines);
            lines.finish();
        }
        List<String> lines = new ArrayList<>(out.toString(UTF_8).lines().toList());
        Collections.shuffle(lines, random);
        return String.join("\n", lines);
    }

    private static LoadCounters load(Namespace into, String file, String mount, String path, LoadOptions options) {
        LoadCounters counters = new LoadCounters();
        try (PathList list = new PathList(LocalFile.temporarySpace(), 1 << 12, row -> fail(row.message()))) {
            ListReader reader = new ListReader(list, mount, () -> {});
            new ListFiles(reader, LocalFile.temporarySpace(), new ByteArrayInputStream(file.getBytes(UTF_8)),
                    _ -> fail())
                    .read(List.of("-"), new InputOptions(Map.of(), false));
            reader.finish();
            new ListLoad(into, options, counters, _ -> {}).run(list, mount, mount, path.getBytes(UTF_8));
        }
        return counters;
    }

    /** Returns the namespace behind a connection that breaks after some transactions. The response to the last one is lost. */
    private static Namespace breakingAfter(long transactions) {
        AtomicLong remaining = new AtomicLong(transactions);
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> {
                    try {
                        Object result = remaining.get() > 0 ? method.invoke(namespace, arguments) : null;
                        if (remaining.addAndGet(method.getName().equals("transact") ? -1 : 0) <= 0) {
                            throw new NamespaceException(Reason.UNKNOWN_OUTCOME, "the connection is lost");
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void anInterruptedLoadResumesAndWritesOnlyTheRest() {
        TestSeed.check(getClass(), random -> {
            for (int round = 0; round < ROUNDS; round++) {
                String file = shuffledExport("source" + round, random);
                String mount = "resumed" + round;
                String path = round % 2 == 0 ? "/" : "/d";
                LoadOptions options = new LoadOptions(false, false, false, 1 + random.nextInt(8),
                        1 + random.nextInt(4));
                LoadCounters whole = load(namespace, file, "whole" + round, path, options);
                Namespace broken = breakingAfter(random.nextLong(5, whole.transactions.sum() * 3 / 4));
                assertThrows(NamespaceException.class, () -> load(broken, file, mount, path, options));
                assertThrows(NamespaceException.class, path.equals("/")
                        ? () -> load(namespace, "other\n", mount, path, options)
                        : () -> TreeText.exact(namespace, mount, path));

                assertTrue(load(namespace, file, mount, path, options).created.sum() < whole.created.sum());
                assertEquals(TreeText.exact(namespace, "source" + round, "/"), TreeText.exact(namespace, mount, path));
            }
        });
    }

    @Test
    void aSyncTurnsAnyTreeIntoAnyOtherAndThenWritesNothing() {
        TestSeed.check(getClass(), random -> {
            for (int round = 0; round < ROUNDS; round++) {
                LoadOptions options = new LoadOptions(true, true, false, 1 + random.nextInt(8), 1 + random.nextInt(4));
                String file = shuffledExport("next" + round, random);
                load(namespace, file, "synced", "/", options);
                assertEquals(TreeText.exact(namespace, "next" + round, "/"), TreeText.exact(namespace, "synced", "/"));
                assertEquals(0, load(namespace, file, "synced", "/", options).transactions.sum());
            }
        });
    }
}
