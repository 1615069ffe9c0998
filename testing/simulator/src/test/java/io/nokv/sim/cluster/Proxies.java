package io.nokv.sim.cluster;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Wraps ports. */
final class Proxies {
    private Proxies() {}

    /** Returns a {@code type} whose calls go to {@code handler}. The exceptions of methods that it invokes come out unwrapped. */
    static <T> T of(Class<T> type, InvocationHandler handler) {
        return type
                .cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (self, method, arguments) -> {
                    try {
                        return handler.invoke(self, method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
