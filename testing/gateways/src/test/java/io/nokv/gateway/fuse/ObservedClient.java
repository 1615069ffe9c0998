package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import java.lang.reflect.Proxy;
import java.util.List;

/** A client whose calls a test can count, stall or fail, including those of its {@link Contents}. */
final class ObservedClient {
    /** Runs before each call. */
    interface Observer {
        void before(String method, Object[] arguments) throws InterruptedException;
    }

    private ObservedClient() {}

    static Namespace of(Namespace client, Observer observer) {
        return observe(Namespace.class, client, observer);
    }

    private static <T> T observe(Class<T> type, T target, Observer observer) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            if (method.getName().equals("contents")) {
                return observe(Contents.class, ((Namespace) target).contents(), observer);
            }
            observer.before(method.getName(), arguments);
            return NamespaceCall.call(target, method, arguments);
        }));
    }

    /** Returns whether a call commits the bytes of a file. */
    static boolean isWrite(String method, Object[] arguments) {
        return method.equals("transact")
                && ((List<?>) arguments[0]).stream().anyMatch(Mutation.WriteContent.class::isInstance);
    }

    /** Returns whether a call is a batch of {@link DelayedCloses}. */
    static boolean isClose(String method, Object[] arguments) {
        return method.equals("transact") && ((List<?>) arguments[0]).getLast() instanceof MayFail(Mutation.Close _);
    }
}
