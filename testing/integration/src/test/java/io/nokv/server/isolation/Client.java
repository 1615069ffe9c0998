package io.nokv.server.isolation;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A SQL session on a thread of its own. A result is a list of rows, "changed N", or a SQLSTATE. */
final class Client implements AutoCloseable {
    /** Only a hang takes longer. */
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final SqlSession session;
    private final ExecutorService executor;
    private volatile Thread thread;
    private volatile String lastFailure = "";
    private CompletableFuture<String> running = CompletableFuture.completedFuture("");
    private long statements;

    Client(SqlSession session) {
        this.session = session;
        this.executor = Executors
                .newSingleThreadExecutor(work -> thread = Thread.ofPlatform().daemon().unstarted(work));
    }

    void start(String sql, List<Object> parameters) {
        long id = ++statements;
        start(on -> {
            try (SqlResult result = on.execute(on.prepare(sql), parameters, id, 0, 0)) {
                List<String> rows = new ArrayList<>();
                for (Object[] row = result.next(); row != null; row = result.next()) {
                    rows.add(Arrays.stream(row).map(String::valueOf).collect(Collectors.joining("|")));
                }
                return result.updateCount() >= 0 ? "changed " + result.updateCount() : rows.toString();
            }
        });
    }

    private void start(Function<SqlSession, String> call) {
        running = CompletableFuture.supplyAsync(() -> {
            try {
                return call.apply(session);
            } catch (SqlFailure e) {
                lastFailure = e.getMessage();
                return e.sqlState();
            }
        }, executor);
    }

    /** Waits until the started statement has read its rows and requests a lock with waiting. Returns false if it has ended instead. */
    boolean awaitLockRequest() {
        Await.until("the statement to request its lock", DEADLINE,
                () -> running.isDone() || Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().endsWith("StatementLocks")
                                && frame.getMethodName().equals("lockAll")));
        return !running.isDone();
    }

    boolean isDone() {
        return running.isDone();
    }

    /** Waits for the result of the started statement. */
    String result() {
        try {
            return running.get(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            AssertionError hang = new AssertionError("the statement hangs", e);
            hang.setStackTrace(thread.getStackTrace());
            throw hang;
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    String lastFailure() {
        return lastFailure;
    }

    @Override
    public void close() {
        session.cancelAll();
        executor.execute(session::close);
        executor.shutdown();
        Await.until("the session to close", DEADLINE, executor::isTerminated);
    }
}
