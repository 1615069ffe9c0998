package io.nokv.sim.cluster;

import io.nokv.base.codec.KeyValues;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A count of the rows that the namespace requests from the views of a store, whether by key or in scans. Thread-safe. */
final class RowCounter {
    private final AtomicLong rows = new AtomicLong();
    private final BooleanSupplier isCounted;

    /** @param isCounted tests whether the calling thread's reads count */
    RowCounter(BooleanSupplier isCounted) {
        this.isCounted = isCounted;
    }

    long count() {
        return rows.get();
    }

    TxnRunner wrap(TxnRunner runner) {
        return counted(TxnRunner.class, runner);
    }

    private <T> T counted(Class<T> type, T target) {
        return Proxies.of(type, (_, method, arguments) -> {
            Object result = method.invoke(target, arguments);
            if (type != TxnRunner.class && isCounted.getAsBoolean()) {
                rows.addAndGet(rowsOf(method, arguments, result));
            }
            return switch (result) {
                case View view when method.getReturnType() == View.class -> counted(View.class, view);
                case View.Rows scan -> counted(View.Rows.class, scan);
                case null, default -> result;
            };
        });
    }

    private static int rowsOf(Method method, Object[] arguments, Object result) {
        return switch (method.getName()) {
            case "get", "getVersioned", "versionOf" -> 1;
            case "multiGet", "multiGetVersioned" -> ((List<?>) result).size();
            case "next" -> (Boolean) result ? 1 : 0;
            case "take" -> ((KeyValues) arguments[1]).count();
            default -> 0;
        };
    }
}
