package io.nokv.fsmeta.client;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.nokv.base.thread.VirtualThreads;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * How a client connects. Change single values with the {@code with} methods.
 *
 * @param host of the server, also with its port; or of several nodes of a cluster, {@code "a,b,c:8091"}: the first that can be reached is used
 * @param port of the server, and of nodes that name none
 * @param pipelined whether calls share one stream (more of them per second) or are gRPC calls of their own (seen one by one
 *     by proxies and tracing)
 * @param deadline for a call with all its repetitions
 * @param maxAttempts how often a call is sent within the deadline at most, at least 1; by default as often as there is time
 * @param maxRequestBytes larger requests are refused here; not above what the server takes
 * @param maxResponseBytes larger answers are refused; transactions with many symlinks have the largest
 * @param keepAliveMillis a connection with calls that is silent so long is asked for a sign of life, and given up when as
 *     much time passes again; not below what the server permits (10 s)
 * @param callbackExecutor where futures complete
 * @param credentials plain text by default; {@code TlsChannelCredentials.create()} for TLS with the authorities that Java
 *     trusts, its {@code newBuilder()} for others and for a client certificate
 * @param login user and password, or a token file; null without
 * @param leaderRouting whether a busy client of a cluster also connects to the leaders of regions; true by default
 */
public record NamespaceClientOptions(String host, int port, boolean pipelined, Duration deadline, int maxAttempts,
        int maxRequestBytes, int maxResponseBytes, long keepAliveMillis, Executor callbackExecutor,
        ChannelCredentials credentials, Login login, boolean leaderRouting) {
    /**
     * A user and a password. If {@code tokenFile} is not null, its token is sent instead.
     *
     * @param passwordSource is queried after the server has rejected the password, and returns the user's latest one or null. It may be null, and
     *     {@link #equals} ignores it
     */
    public record Login(String user, String password, Path tokenFile, Supplier<String> passwordSource) {
        public Login(String user, String password, Path tokenFile) {
            this(user, password, tokenFile, null);
        }

        public Login(String user, String password) {
            this(user, password, null);
        }

        public static Login ofTokenFile(Path file) {
            return new Login("", "", Objects.requireNonNull(file, "file"));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Login that && Objects.equals(user, that.user)
                    && Objects.equals(password, that.password) && Objects.equals(tokenFile, that.tokenFile);
        }

        @Override
        public int hashCode() {
            return Objects.hash(user, password, tokenFile);
        }

        /** Without the password. */
        @Override
        public String toString() {
            return tokenFile == null ? user : "the token in " + tokenFile;
        }
    }

    /** A call of a pipeline has this much around its request. */
    private static final int ENVELOPE_BYTES = 64;
    private static final Executor CALLBACKS = VirtualThreads.executor("nokv-callback");

    public NamespaceClientOptions {
        if (maxAttempts < 1) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "client option maxAttempts must be at least 1, not " + maxAttempts);
        }
        if (deadline.isNegative() || deadline.isZero()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the client's deadline must be positive, not " + deadline);
        }
        if (port < 1 || port > 65_535) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the server port must be between 1 and 65535, not " + port);
        }
        if (keepAliveMillis < 1_000) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "client option keepAliveMillis must be at least 1000, not " + keepAliveMillis);
        }
    }

    /** Creates options with routing to leaders. */
    public NamespaceClientOptions(String host, int port, boolean pipelined, Duration deadline, int maxAttempts,
            int maxRequestBytes, int maxResponseBytes, long keepAliveMillis, Executor callbackExecutor,
            ChannelCredentials credentials, Login login) {
        this(host, port, pipelined, deadline, maxAttempts, maxRequestBytes, maxResponseBytes, keepAliveMillis,
                callbackExecutor, credentials, login, true);
    }

    /** Creates options without TLS and without a login. */
    public NamespaceClientOptions(String host, int port, boolean pipelined, Duration deadline, int maxAttempts,
            int maxRequestBytes, int maxResponseBytes, long keepAliveMillis, Executor callbackExecutor) {
        this(host, port, pipelined, deadline, maxAttempts, maxRequestBytes, maxResponseBytes, keepAliveMillis,
                callbackExecutor, InsecureChannelCredentials.create(), null);
    }

    /** Pipelined, 30 s with as many attempts as that takes, the server's default limits, futures on virtual threads (pooled ones before Java 21). */
    public static NamespaceClientOptions of(String host, int port) {
        return new NamespaceClientOptions(host, port, true, Duration.ofSeconds(30), Integer.MAX_VALUE,
                (4 << 20) - ENVELOPE_BYTES, 128 << 20, 30_000,
                CALLBACKS,
                InsecureChannelCredentials.create(), null);
    }

    public NamespaceClientOptions withPipelined(boolean value) {
        return new NamespaceClientOptions(host, port, value, deadline, maxAttempts, maxRequestBytes, maxResponseBytes,
                keepAliveMillis, callbackExecutor, credentials, login, leaderRouting);
    }

    public NamespaceClientOptions withDeadline(Duration value) {
        return new NamespaceClientOptions(host, port, pipelined, value, maxAttempts, maxRequestBytes, maxResponseBytes,
                keepAliveMillis, callbackExecutor, credentials, login, leaderRouting);
    }

    public NamespaceClientOptions withMaxAttempts(int value) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, value, maxRequestBytes, maxResponseBytes,
                keepAliveMillis, callbackExecutor, credentials, login, leaderRouting);
    }

    public NamespaceClientOptions withMaxRequestBytes(int value) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, maxAttempts, value, maxResponseBytes,
                keepAliveMillis, callbackExecutor, credentials, login, leaderRouting);
    }

    public NamespaceClientOptions withCallbackExecutor(Executor value) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, maxAttempts, maxRequestBytes,
                maxResponseBytes, keepAliveMillis, value, credentials, login, leaderRouting);
    }

    public NamespaceClientOptions withCredentials(ChannelCredentials value) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, maxAttempts, maxRequestBytes,
                maxResponseBytes, keepAliveMillis, callbackExecutor, value, login, leaderRouting);
    }

    public NamespaceClientOptions withLeaderRouting(boolean value) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, maxAttempts, maxRequestBytes,
                maxResponseBytes, keepAliveMillis, callbackExecutor, credentials, login, value);
    }

    /** The password goes over connections with TLS only, or to this machine. */
    public NamespaceClientOptions withLogin(String user, String password) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, maxAttempts, maxRequestBytes,
                maxResponseBytes, keepAliveMillis, callbackExecutor, credentials, new Login(user, password),
                leaderRouting);
    }

    /** Logs in with the JSON Web Token in a file, which is read again for each call or stream. The token is sent only over TLS or to this machine. */
    public NamespaceClientOptions withTokenFile(Path file) {
        return new NamespaceClientOptions(host, port, pipelined, deadline, maxAttempts, maxRequestBytes,
                maxResponseBytes, keepAliveMillis, callbackExecutor, credentials, Login.ofTokenFile(file),
                leaderRouting);
    }
}
