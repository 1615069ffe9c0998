package io.nokv.base.thread;

import java.lang.invoke.MethodHandle;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that is bound for the duration of a call on the calling thread. It is a {@code ScopedValue} on Java 25 and later, and a
 * {@link ThreadLocal} before. The server needs the scoped value, because the simulator interleaves many tasks on one thread.
 */
public final class ContextVariable<T> {
    private static final int SINCE = 25;
    private static final @Nullable MethodHandle NEW = JdkMethods.find(SINCE, "ScopedValue", "newInstance");
    private static final @Nullable MethodHandle OR_ELSE = JdkMethods.find(SINCE, "ScopedValue", "orElse",
            "java.lang.Object");
    private static final @Nullable MethodHandle WHERE = JdkMethods.find(SINCE, "ScopedValue", "where",
            "java.lang.ScopedValue", "java.lang.Object");
    private static final @Nullable MethodHandle RUN = JdkMethods.find(SINCE, "ScopedValue$Carrier", "run",
            "java.lang.Runnable");

    private final T unbound;
    /** The scoped value or the thread-local variable. */
    private final Object holder;

    /** @param unbound the value outside of {@link #call} */
    public ContextVariable(T unbound) {
        this.unbound = unbound;
        try {
            holder = NEW == null ? ThreadLocal.withInitial(() -> unbound) : (Object) NEW.invokeExact();
        } catch (Throwable e) {
            throw JdkMethods.rethrow(e);
        }
    }

    @SuppressWarnings("unchecked")
    public T get() {
        try {
            return OR_ELSE == null ? threadLocal().get() : (T) (Object) OR_ELSE.invokeExact(holder, (Object) unbound);
        } catch (Throwable e) {
            throw JdkMethods.rethrow(e);
        }
    }

    /** Runs {@code work} with {@code value} bound, and restores the previous value even if it fails. */
    @SuppressWarnings("unchecked")
    public <R> R call(T value, Supplier<R> work) {
        if (WHERE == null || RUN == null) {
            T previous = get();
            threadLocal().set(value);
            try {
                return work.get();
            } finally {
                threadLocal().set(previous);
            }
        }
        Object[] result = new Object[1];
        Runnable task = () -> result[0] = work.get();
        try {
            RUN.invokeExact((Object) WHERE.invokeExact(holder, (Object) value), (Object) task);
        } catch (Throwable e) {
            throw JdkMethods.rethrow(e);
        }
        return (R) result[0];
    }

    @SuppressWarnings("unchecked")
    private ThreadLocal<T> threadLocal() {
        return (ThreadLocal<T>) holder;
    }
}
