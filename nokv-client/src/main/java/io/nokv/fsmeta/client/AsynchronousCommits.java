package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A namespace whose changes are answered before they are durable, as with {@code synchronous_commit = off} in PostgreSQL. {@link Namespace#sync(String)}
 * makes durable what was answered; it is CHANGES_LOST, once for each mount, when a crash has undone some of that. Thread-safe.
 *
 * <p>When another leader has taken over, changes are answered when they are durable until the next {@code sync}: so a version names all of which it is
 * asked whether they are there.
 */
public final class AsynchronousCommits implements InvocationHandler {
    /**
     * What was answered in a mount since it was last synchronized.
     *
     * @param leader that answered; 0 when all are durable that are answered
     * @param version the greatest
     */
    private record Unsynced(long leader, long version) {}

    /** The next change finds out who leads. */
    private static final Unsynced NONE = new Unsynced(-1, 0);

    /** What sees all that has its place in the order of changes. */
    private static final Set<String> ORDERED = Set.of("apply", "renameSubtree", "transact", "lookup", "lookupPath",
            "stat",
            "getAttr",
            "lookupInode", "getXattr", "listXattrs", "batchListXattrs", "batchLookup", "batchGetAttr", "readDir",
            "readDirPlus",
            "batchReadDir",
            "listSubtree", "du", "chargedUsage", "quota", "quotas", "setLock", "getLock", "read", "readAll",
            "createSession");

    /** What does not look at files, or asks for the leader itself. */
    private static final Set<String> PLAIN = Set.of("sync", "mount", "registerMount", "renewSession",
            "destroySession", "sessions", "beginUploads", "adoptBlobs", "renewUploads", "released", "acknowledge");

    private final Namespace namespace;
    private final ConcurrentHashMap<String, Unsynced> mounts = new ConcurrentHashMap<>();

    /** The token that Sync gets before it has returned one. */
    private final long firstToken;

    private AsynchronousCommits(Namespace namespace, long firstToken) {
        this.namespace = namespace;
        this.firstToken = firstToken;
    }

    /** The same namespace with such answers. */
    public static Namespace of(Namespace namespace) {
        return of(namespace, 0);
    }

    /** Returns a namespace for creating sessions, and for opening and closing files. Users with directory grants can do that asynchronously too. */
    public static Namespace forOpenFiles(Namespace namespace) {
        return of(namespace, 1);
    }

    private static Namespace of(Namespace namespace, long firstToken) {
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                new AsynchronousCommits(namespace, firstToken));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
        if (method.getName().equals("contents")) {
            Contents contents = namespace.contents();
            return Proxy.newProxyInstance(Contents.class.getClassLoader(), new Class<?>[]{Contents.class},
                    (self, called, given) -> invoke(contents, self, called, given));
        }
        return invoke(namespace, proxy, method, arguments);
    }

    private Object invoke(Object target, Object proxy, Method method, Object[] arguments) {
        String mount = method.getDeclaringClass() == Object.class ? null : NamespaceCall.mountOf(arguments);
        if (mount == null) {
            return switch (method.getName()) {
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                default -> NamespaceCall.call(target, method, arguments);
            };
        }
        if (method.getName().equals("sync") && arguments.length == 1) {
            sync(mount);
            return null;
        }
        if (!ORDERED.contains(method.getName())) {
            if (!PLAIN.contains(method.getName())) {
                sync(mount); // it works on what is durable
            }
            return NamespaceCall.call(target, method, arguments);
        }
        long leader = leader(mount);
        try {
            Object answer = CallContext.current().withAsyncLeader(leader)
                    .call(() -> NamespaceCall.call(target, method, arguments));
            answered(mount, leader, answer);
            return answer;
        } catch (NamespaceException e) {
            if (leader == 0 || e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            // Another one leads. What this call changes is durable, and no sync is to take it for what was answered before.
            return NamespaceCall.call(target, method, arguments);
        }
    }

    private long leader(String mount) {
        Unsynced known = mounts.getOrDefault(mount, NONE);
        if (known.equals(NONE)) {
            known = mounts.merge(mount, new Unsynced(namespace.sync(mount, firstToken, 0), 0),
                    (before, found) -> before.equals(NONE) ? found : before);
        }
        return known.leader;
    }

    private void answered(String mount, long leader, Object answer) {
        Object first = answer instanceof List<?> results && !results.isEmpty() ? results.get(0) : answer;
        long version = first instanceof MutationResult result ? result.version() : 0;
        if (version == 0 || leader == 0) {
            return;
        }
        Unsynced now = mounts.computeIfPresent(mount,
                (key, before) -> before.leader == leader && version > before.version
                        ? new Unsynced(leader, version)
                        : before);
        if (now == null || now.leader != leader) {
            // The answer was on its way while another leader was found. No later call asks for it.
            namespace.sync(mount, leader, version);
        }
    }

    private void sync(String mount) {
        while (true) {
            Unsynced before = mounts.getOrDefault(mount, NONE);
            try {
                long leader = namespace.sync(mount, Math.max(firstToken, before.leader), before.version);
                // What the earlier leader answered meanwhile is to be asked for, too.
                if (leader == before.leader || before.equals(NONE)
                        || mounts.replace(mount, before, new Unsynced(leader, 0))) {
                    return;
                }
            } catch (NamespaceException e) {
                if (e.reason() == Reason.CHANGES_LOST) {
                    mounts.computeIfPresent(mount, (key, now) -> now.leader == before.leader ? NONE : now);
                }
                throw e;
            }
        }
    }
}
