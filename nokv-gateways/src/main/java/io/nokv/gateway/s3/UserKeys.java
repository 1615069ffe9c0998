package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.RetryPolicy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The access keys of NoKV's users. Each key in use has a client that logs in with the key's token, so the server enforces the user's privileges. The server
 * checks the key for every call, so a revocation needs no cache invalidation here. Thread-safe.
 */
public final class UserKeys implements AccessKeys, AutoCloseable {
    /** A pipeline keeps its connection open, whereas gRPC closes the idle connection of a unary client. */
    private static final int MAX_PIPELINES = 64;

    private final KeyFile file;
    private final NamespaceClientOptions options;
    /** Only the holder of an issued secret can add an entry. */
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    private record Client(String secret, Namespace namespace) {}

    /** @param options the gateway's own connection, whose login is replaced */
    public UserKeys(KeyFile file, NamespaceClientOptions options) {
        this.file = file;
        this.options = options;
    }

    @Override
    public @Nullable String secret(String id) {
        Client known = clients.get(id);
        return known != null ? known.secret : file.hasIssued(id) ? file.secret(id) : null;
    }

    @Override
    public Namespace namespace(String id) {
        Client known = clients.get(id);
        if (known == null) {
            Client created = new Client(file.secret(id), connect(id));
            known = clients.putIfAbsent(id, created);
            if (known == null) {
                return created.namespace;
            }
            created.namespace.close();
        }
        return known.namespace;
    }

    /** Returns a pipelined client, whose concurrent calls share messages and syncs, unless a server would not notice a revocation in it. */
    private Namespace connect(String id) {
        if (clients.size() >= MAX_PIPELINES) {
            return connect(id, false);
        }
        Namespace pipelined = connect(id, true);
        try {
            var _ = pipelined.readVersion();
            return pipelined;
        } catch (NamespaceException e) {
            pipelined.close();
            if (e.reason() != Reason.NOT_AUTHENTICATED) {
                throw e;
            }
            return connect(id, false);
        }
    }

    private Namespace connect(String id, boolean isPipelined) {
        String login = AccessKey.LOGIN_PREFIX + id + (isPipelined ? AccessKey.PIPELINE_SUFFIX : "");
        return NamespaceClient.connect(options.withPipelined(isPipelined).withLogin(login, file.token(id)))
                .withRetries(RetryPolicy.persistent(options.deadline()));
    }

    @Override
    public void close() {
        clients.values().forEach(client -> client.namespace.close());
    }
}
