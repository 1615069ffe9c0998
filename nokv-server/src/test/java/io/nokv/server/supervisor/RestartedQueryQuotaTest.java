package io.nokv.server.supervisor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.port.Clock;
import io.nokv.base.system.WaitFree;
import io.nokv.server.access.UserQuotas;
import io.nokv.server.config.UsersSection;
import io.nokv.server.console.Statements;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlResult;
import java.lang.reflect.Proxy;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A query that moves from an event loop to another thread counts once towards its user's request quota. The clock stands still. */
class RestartedQueryQuotaTest implements Clock {
    private static final class EventLoop extends Thread implements WaitFree {
        EventLoop(Runnable task) {
            super(task);
        }
    }

    @Override
    public long monotonicNanos() {
        return 0;
    }

    @Override
    public long wallNanos() {
        return 0;
    }

    /** Returns a part of a SQL engine whose queries have no rows, and that blocks in one method. */
    private static <T> T fake(Class<T> type, String blockingMethod) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, _) -> {
            if (method.getName().equals(blockingMethod)) {
                WaitFree.refuse();
            }
            return switch (method.getName()) {
                case "openExecutor" -> fake(SqlExecutor.class, blockingMethod);
                case "execute" -> fake(SqlResult.class, blockingMethod);
                case "isBrief", "returnsRows" -> true;
                default -> null;
            };
        }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"execute", "next"})
    void aRestartedQueryCountsOnce(String blockingMethod) {
        List<Long> delaysMillis = new ArrayList<>();
        UserQuotas quotas = new UserQuotas(new UsersSection(null, 4, null, null, Map.of()), _ -> false, this,
                nanos -> delaysMillis.add(nanos / 1_000_000));
        SqlEngine engine = fake(SqlEngine.class, blockingMethod);
        SqlExecutor executor = new ObservedSqlEngine(engine, new Statements(engine, 0), quotas, (_, _, _, _) -> {})
                .openExecutor(new SqlEngine.SessionOptions("default", "ada", "ada", ZoneOffset.UTC));
        Runnable query = () -> executor.execute(fake(PreparedSql.class, blockingMethod), List.of(), 1, 0, 0).next();

        for (int i = 0; i < 5; i++) {
            FutureTask<?> attempt = new FutureTask<>(query, null);
            new EventLoop(attempt).start();
            assertInstanceOf(WaitFree.WouldWait.class, assertThrows(ExecutionException.class, attempt::get).getCause());
            query.run();
        }

        assertEquals(List.of(250L), delaysMillis, "four queries pass as a burst, and the fifth waits");
    }
}
