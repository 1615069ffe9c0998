package io.nokv.base.thread;

import java.lang.invoke.MethodHandle;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Virtual threads on Java 21 and later, and pooled daemon threads before. */
public final class VirtualThreads {
    private static final int SINCE = 21;
    private static final @Nullable MethodHandle IS_VIRTUAL = JdkMethods.find(SINCE, "Thread", "isVirtual");
    private static final @Nullable MethodHandle OF_VIRTUAL = JdkMethods.find(SINCE, "Thread", "ofVirtual");
    private static final @Nullable MethodHandle NAME = JdkMethods.find(SINCE, "Thread$Builder", "name",
            "java.lang.String");
    private static final @Nullable MethodHandle START = JdkMethods.find(SINCE, "Thread$Builder", "start",
            "java.lang.Runnable");

    private VirtualThreads() {}

    /** Returns whether the caller runs on a virtual thread. */
    public static boolean isCurrent() {
        try {
            return IS_VIRTUAL != null && (boolean) IS_VIRTUAL.invokeExact((Object) Thread.currentThread());
        } catch (Throwable e) {
            throw JdkMethods.rethrow(e);
        }
    }

    /** Returns an executor whose tasks may block without delaying each other. It needs no shutdown, and does not keep the JVM alive. */
    public static Executor executor(String threadName) {
        if (OF_VIRTUAL == null || NAME == null || START == null) {
            return Executors.newCachedThreadPool(task -> {
                Thread thread = new Thread(task, threadName);
                thread.setDaemon(true);
                return thread;
            });
        }
        return task -> {
            try {
                START.invoke(NAME.invoke(OF_VIRTUAL.invoke(), threadName), task);
            } catch (Throwable e) {
                throw JdkMethods.rethrow(e);
            }
        };
    }
}
