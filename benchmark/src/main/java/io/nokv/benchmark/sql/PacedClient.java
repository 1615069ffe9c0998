package io.nokv.benchmark.sql;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/** A client that runs one short statement at a fixed rate. A latency counts from the moment at which its statement was due. Thread-safe. */
final class PacedClient implements AutoCloseable {
    private final long intervalNanos;
    private final Connection connection;
    private final CompletableFuture<Void> running;
    private final List<Long> latencies = new ArrayList<>();
    private volatile boolean closed;

    /** @param parameter returns the only parameter of the statement, by the number of the execution */
    PacedClient(String url, int perSecond, String sql, IntFunction<String> parameter) throws SQLException {
        this.intervalNanos = 1_000_000_000L / perSecond;
        this.connection = DriverManager.getConnection(url);
        this.running = CompletableFuture.runAsync(() -> run(sql, parameter), Thread.ofPlatform().daemon()::start);
    }

    private void run(String sql, IntFunction<String> parameter) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            long due = System.nanoTime();
            for (int number = 0; !closed; number++, due += intervalNanos) {
                for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                }
                statement.setString(1, parameter.apply(number));
                if (statement.execute() && !statement.getResultSet().next()) {
                    throw new IllegalStateException("no row for " + parameter.apply(number));
                }
                record(System.nanoTime() - due);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private synchronized void record(long nanos) {
        latencies.add(nanos);
    }

    /** Lets the client run for a time, and fails as soon as it does. */
    void awaitSeconds(int seconds) {
        running.copy().completeOnTimeout(null, seconds, TimeUnit.SECONDS).join();
    }

    /** Returns the 99th percentile of the latencies since the last call; NaN if no statement has ended. */
    synchronized double takeP99Millis() {
        Collections.sort(latencies);
        double p99 = latencies.isEmpty() ? Double.NaN : latencies.get((int) (latencies.size() * 0.99)) / 1e6;
        latencies.clear();
        return p99;
    }

    @Override
    public void close() throws SQLException {
        closed = true;
        try (connection) {
            running.join();
        }
    }
}
