package io.nokv.gateway.s3;

import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.RetryPolicy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The access keys of NoKV's users. Each key in use has a client that logs in with the key's token, so the server enforces the user's privileges. The clients
 * are not pipelined: the server then authenticates every call, and a revocation needs no cache invalidation here. Thread-safe.
 */
public final class UserKeys implements AccessKeys, AutoCloseable {
    private final KeyFile file;
    private final NamespaceClientOptions options;
    /** Only the holder of an issued secret can add an entry, and gRPC closes idle connections. */
    private final Map<String, Namespace> clients = new ConcurrentHashMap<>();

    /** @param options the gateway's own connection, whose login is replaced */
    public UserKeys(KeyFile file, NamespaceClientOptions options) {
        this.file = file;
        this.options = options.withPipelined(false);
    }

    @Override
    public @Nullable String secret(String id) {
        return file.hasIssued(id) ? file.secret(id) : null;
    }

    @Override
    public Namespace namespace(String id) {
        return clients.computeIfAbsent(id,
                _ -> NamespaceClient.connect(options.withLogin(AccessKey.LOGIN_PREFIX + id, file.token(id)))
                        .withRetries(RetryPolicy.persistent(options.deadline())));
    }

    @Override
    public void close() {
        clients.values().forEach(Namespace::close);
    }
}
