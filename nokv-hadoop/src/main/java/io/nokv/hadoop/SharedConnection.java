package io.nokv.hadoop;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.RetryPolicy;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The connections to a database and to its blob stores. All file systems of the process with equal settings share them, because {@code FileContext}
 * creates a file system for each call and never closes it. Thread-safe.
 */
final class SharedConnection {
    private static final Map<ConnectionSettings, SharedConnection> OPEN = new HashMap<>();

    private final ConnectionSettings settings;
    private final NamespaceClient namespace;
    private final Map<String, MountContents> contents = new HashMap<>();
    /** Guarded by {@link #OPEN}. */
    private long references;

    private SharedConnection(ConnectionSettings settings) throws IOException {
        this.settings = settings;
        NamespaceClientOptions options = settings.clientOptions();
        this.namespace = NamespaceClient.connect(options).withRetries(RetryPolicy.persistent(options.deadline()));
    }

    /** Returns the connection with these settings. It stays open until each caller has released it. */
    static SharedConnection acquire(ConnectionSettings settings) throws IOException {
        synchronized (OPEN) {
            SharedConnection connection = OPEN.get(settings);
            if (connection == null) {
                connection = new SharedConnection(settings);
                OPEN.put(settings, connection);
            }
            connection.references++;
            return connection;
        }
    }

    NamespaceClient namespace() {
        return namespace;
    }

    synchronized MountContents contents(String mount) throws IOException {
        MountContents opened = contents.get(mount);
        if (opened == null) {
            opened = MountContents.open(namespace, mount, settings.contentOptions());
            contents.put(mount, opened);
        }
        return opened;
    }

    void release() {
        synchronized (OPEN) {
            if (--references > 0) {
                return;
            }
            OPEN.remove(settings);
        }
        synchronized (this) {
            contents.values().forEach(MountContents::close);
            contents.clear();
        }
        namespace.close();
    }
}
