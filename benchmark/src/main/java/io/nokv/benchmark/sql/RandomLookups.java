package io.nokv.benchmark.sql;

import io.nokv.benchmark.tree.RealisticTree;
import io.nokv.benchmark.tree.TreeEntry;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Lookups of random files of a tree by path, from 16 connections. */
final class RandomLookups {
    private static final int CLIENTS = 16;
    /** No path is looked up twice until all of these have been. */
    private static final int SAMPLE = 1_000_000;
    private static final int WARM_UP_SECONDS = 30;
    private static final int SECONDS = 10;

    private record File(String path, long size) {}

    private final List<File> files = new ArrayList<>();

    RandomLookups(RealisticTree tree, long entries) {
        SplittableRandom random = new SplittableRandom(1);
        for (TreeEntry entry : tree) {
            if (!entry.isDirectory() && random.nextLong(entries) < SAMPLE) {
                files.add(new File(entry.path(), entry.size()));
            }
        }
        Collections.shuffle(files, random);
    }

    /** Returns the lookups per second in a table with the columns {@code path} and {@code size}. */
    double measure(SqlTarget target, String table) throws SQLException, InterruptedException, ExecutionException {
        DatabaseMetaData server = target.connection().getMetaData();
        String url = server.getURL();
        String user = server.getUserName();
        long from = System.nanoTime() + WARM_UP_SECONDS * 1_000_000_000L;
        long to = from + SECONDS * 1_000_000_000L;
        AtomicInteger next = new AtomicInteger();
        Callable<Long> client = () -> {
            long count = 0;
            try (Connection connection = DriverManager.getConnection(url, user, "");
                    PreparedStatement lookup = connection
                            .prepareStatement("SELECT size FROM " + table + " WHERE path = ?")) {
                for (long now = System.nanoTime(); now < to; now = System.nanoTime()) {
                    File file = files.get(next.getAndIncrement() % files.size());
                    lookup.setString(1, file.path);
                    try (ResultSet row = lookup.executeQuery()) {
                        if (!row.next() || row.getLong(1) != file.size) {
                            throw new IllegalStateException(file.path + " is missing or has a wrong size");
                        }
                    }
                    count += now >= from ? 1 : 0;
                }
            }
            return count;
        };
        long total = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                total += count.get();
            }
        }
        return (double) total / SECONDS;
    }
}
