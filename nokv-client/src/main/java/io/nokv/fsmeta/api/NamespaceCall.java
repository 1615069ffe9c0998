package io.nokv.fsmeta.api;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;

/** A call of {@link Namespace} as whoever stands in front of one gets it. */
public final class NamespaceCall {
    private NamespaceCall() {}

    /** The mount that a call is about, which its first argument names; null for none. */
    public static String mountOf(Object[] arguments) {
        Object first = arguments == null ? null : arguments[0];
        if (first instanceof List<?> steps && !steps.isEmpty()) {
            return ((Operation) steps.get(0)).mount();
        } else if (first instanceof Operation step) {
            return step.mount();
        }
        return first instanceof String mount ? mount : null;
    }

    /** Calls {@code method}; what it throws is thrown here. */
    public static Object call(Namespace target, Method method, Object[] arguments) {
        return call((Object) target, method, arguments);
    }

    /** Calls a method of a namespace or of its {@link Contents}. */
    public static Object call(Object target, Method method, Object[] arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            } else if (e.getCause() instanceof Error failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
