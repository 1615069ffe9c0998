package io.nokv.fsmeta.forward;

import io.nokv.fsmeta.api.LocalNamespace;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The dispatch of a node's namespace calls. A call goes to the public method of {@link ForwardingNamespace} with its signature, or else to the executor.
 * Rights are checked in front of it, so a call that it delegates cannot bypass them. Thread-safe.
 */
final class Delegation implements InvocationHandler {
    /** @param handle takes the receiver and an array of arguments */
    private record Target(MethodHandle handle, boolean isExecutor) {}

    /** Method handles are used because reflection would wrap each NOT_FOUND in an exception with a stack trace. */
    private static final Map<Method, Target> TARGETS = new ConcurrentHashMap<>();

    private final ForwardingNamespace forwarding;
    private final Supplier<? extends LocalNamespace> executor;

    private Delegation(ForwardingNamespace forwarding, Supplier<? extends LocalNamespace> executor) {
        this.forwarding = forwarding;
        this.executor = executor;
    }

    static LocalNamespace of(ForwardingNamespace forwarding, Supplier<? extends LocalNamespace> executor) {
        return (LocalNamespace) Proxy.newProxyInstance(LocalNamespace.class.getClassLoader(),
                new Class<?>[]{LocalNamespace.class}, new Delegation(forwarding, executor));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Implements equals.
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (arguments != null && method.getDeclaringClass() == Object.class) {
            return proxy == arguments[0];
        }
        Target target = TARGETS.get(method);
        if (target == null) {
            target = find(method);
            TARGETS.put(method, target);
        }
        Object receiver = target.isExecutor ? executor.get() : forwarding;
        return (Object) target.handle.invokeExact(receiver, arguments);
    }

    private static Target find(Method called) throws IllegalAccessException {
        Method own = Arrays.stream(ForwardingNamespace.class.getMethods())
                .filter(method -> method.getName().equals(called.getName())
                        && Arrays.equals(method.getParameterTypes(), called.getParameterTypes()))
                .findAny().orElse(null);
        int count = called.getParameterCount();
        return new Target(MethodHandles.lookup().unreflect(own == null ? called : own)
                .asType(MethodType.genericMethodType(1 + count)).asSpreader(Object[].class, count), own == null);
    }
}
