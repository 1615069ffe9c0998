package io.nokv.base.thread;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import org.jspecify.annotations.Nullable;

/** Handles of JDK methods that are newer than Java 17. The JIT compiler inlines a handle in a static final field like a direct call. */
final class JdkMethods {
    private JdkMethods() {}

    /**
     * Returns a public method of a class of {@code java.lang}, with all reference types erased to {@code Object}.
     *
     * @param since the release in which the method became final
     * @return null on an older runtime
     */
    static @Nullable MethodHandle find(int since, String className, String name, String... parameterClassNames) {
        if (Runtime.version().feature() < since) {
            return null;
        }
        try {
            Class<?>[] parameters = new Class<?>[parameterClassNames.length];
            for (int i = 0; i < parameters.length; i++) {
                parameters[i] = Class.forName(parameterClassNames[i]);
            }
            MethodHandle method = MethodHandles.publicLookup()
                    .unreflect(Class.forName("java.lang." + className).getMethod(name, parameters));
            return method.asType(method.type().erase());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Java " + Runtime.version() + " has no method " + className + "." + name, e);
        }
    }

    /** Rethrows the exception of a handle unchanged. The result type lets the caller write {@code throw}. */
    @SuppressWarnings("unchecked")
    static <E extends Throwable> RuntimeException rethrow(Throwable failure) throws E {
        throw (E) failure;
    }
}
