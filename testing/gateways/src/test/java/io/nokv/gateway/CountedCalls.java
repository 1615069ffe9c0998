package io.nokv.gateway;

import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** A client that counts the calls of each method. Thread-safe. */
public final class CountedCalls {
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final Namespace namespace;

    public CountedCalls(Namespace target) {
        namespace = counting(Namespace.class, target);
    }

    private <T> T counting(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            if (method.getName().equals("contents")) {
                return counting(Contents.class, ((Namespace) target).contents());
            }
            counts.merge(method.getName(), 1, Integer::sum);
            return NamespaceCall.call(target, method, arguments);
        }));
    }

    public Namespace namespace() {
        return namespace;
    }

    /** Returns the counts since the last call of this method, without those of the {@code periodic} methods. */
    public Map<String, Integer> take(String... periodic) {
        Map<String, Integer> taken = new TreeMap<>();
        counts.keySet().forEach(name -> taken.put(name, counts.remove(name)));
        List.of(periodic).forEach(taken::remove);
        return taken;
    }
}
