package io.nokv.server.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.nokv.base.error.NokvException;
import io.nokv.raft.transport.StoreCredentials;
import io.nokv.server.config.TlsSection;
import io.nokv.server.http.HttpTls;
import io.nokv.server.metrics.Exposition;
import io.nokv.server.metrics.Metric;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * What a server shows and whom it trusts, from the files that the configuration names. Changed files count for the
 * connections that begin afterwards; files that cannot be used are told in the log, and what was read before stays.
 * Thread-safe.
 */
public final class ServerTls implements AutoCloseable {
    /** When the first of the configured certificates ends. NokvException when files cannot be used. */
    public static Instant validUntil(TlsSection config) {
        return Identity.read(Path.of(config.certificate()), Path.of(config.key())).validUntil();
    }

    private static final System.Logger LOG = System.getLogger(ServerTls.class.getName());
    private static final long LOOK_MILLIS = 1_000;

    private final TlsSection files;
    private final FullHandshakes handshakes = new FullHandshakes();
    private final Supplier<Collection<String>> members;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    /** For clients, who are known by their certificate alone; null without an authority. */
    private final AdvancedTlsX509TrustManager clients;
    /** For those who ask the HTTP port; null without an authority. */
    private final KnownClients operators;
    /** For nodes, whose certificates also name a member of the cluster; null without an authority. */
    private final AdvancedTlsX509TrustManager nodes;
    /** The state of the files when they were last read. */
    private List<String> read = List.of();
    /** The identity in use; null only before the first read. */
    private Identity identity;
    private X509Certificate[] authorities = {};
    /** The reason why the files are not the ones in use, or null. */
    private String reloadFailure;
    /** Null unless the files are looked at again. */
    private ScheduledExecutorService looking;

    private ServerTls(TlsSection files, Supplier<Collection<String>> members) {
        this.files = files;
        this.members = members;
        boolean known = !files.authority().isEmpty();
        clients = known
                ? Identity.trust(AdvancedTlsX509TrustManager.newBuilder().setSslSocketAndEnginePeerVerifier(handshakes))
                : null;
        operators = known ? new KnownClients() : null;
        nodes = known
                ? Identity.trust(
                        AdvancedTlsX509TrustManager.newBuilder().setSslSocketAndEnginePeerVerifier(new OfMember()))
                : null;
    }

    /**
     * Reads the files once.
     *
     * @param members hosts of the nodes of the cluster as they are now
     * @throws NokvException naming the file that cannot be used
     */
    public static ServerTls read(TlsSection files, Supplier<Collection<String>> members) {
        ServerTls tls = new ServerTls(files, members);
        tls.readIfChanged(Instant.now());
        return tls;
    }

    /** {@link #read}, and looks at the files every second from now on. Close it. */
    public static ServerTls open(TlsSection files, Supplier<Collection<String>> members) {
        ServerTls tls = read(files, members);
        tls.looking = Executors
                .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("nokv-tls-files").factory());
        tls.looking.scheduleWithFixedDelay(() -> tls.reload(Instant.now()), LOOK_MILLIS, LOOK_MILLIS,
                TimeUnit.MILLISECONDS);
        return tls;
    }

    /** Loads the files if they have changed. Logs a failure once, and keeps the previous files. */
    synchronized void reload(Instant now) {
        handshakes.invalidateCached();
        try {
            if (readIfChanged(now)) {
                reloadFailure = null;
                LOG.log(Level.INFO, "reloaded the TLS files; the certificate expires on " + identity.validUntil());
            }
        } catch (RuntimeException e) {
            String reason = e instanceof NokvException ? e.getMessage() : e.toString();
            if (!reason.equals(reloadFailure)) {
                LOG.log(Level.WARNING, "the changed TLS files are invalid; keeping the previous ones: " + reason);
            }
            reloadFailure = reason;
        }
    }

    /** Returns whether the files had changed. Rejected files count as changed, because time or a chmod can make them usable. */
    synchronized boolean readIfChanged(Instant now) {
        List<String> previous = read;
        read = List.of();
        List<String> states = new ArrayList<>();
        for (String file : List.of(files.certificate(), files.key(), files.authority())) {
            states.add(file.isEmpty() ? "" : state(Path.of(file)));
        }
        boolean changed = !states.equals(previous);
        if (changed) {
            load(now);
        }
        read = states;
        return changed;
    }

    private void load(Instant now) {
        Identity next = Identity.read(Path.of(files.certificate()), Path.of(files.key()));
        // Clients may not need an expired intermediate certificate, so one that was tolerated so far does not block a renewal.
        boolean wasValid = identity != null && Identity.outOfDate(now, identity.chain()) == null;
        checkDates(files.certificate(), Identity.outOfDate(now, next.chain()),
                wasValid || (identity != null && Identity.outOfDate(now, next.chain()[0]) != null));
        if (clients != null) {
            X509Certificate[] trusted = Identity.certificates(Path.of(files.authority()));
            checkDates(files.authority(), anyValid(trusted, now) ? null : Identity.outOfDate(now, trusted),
                    anyValid(authorities, now));
            try {
                clients.updateTrustCredentials(trusted);
                nodes.updateTrustCredentials(trusted);
                operators.update(trusted);
            } catch (IOException | GeneralSecurityException e) {
                throw Identity.unusable(files.authority() + ": " + e.getMessage(), e);
            }
            authorities = trusted;
        }
        keys.updateIdentityCredentials(next.chain(), next.key());
        identity = next;
    }

    private static boolean anyValid(X509Certificate[] certificates, Instant now) {
        return Arrays.stream(certificates).anyMatch(one -> Identity.outOfDate(now, one) == null);
    }

    /** Rejects a file with a problem if there is a better one to keep, and otherwise logs the problem. */
    private static void checkDates(String file, String problem, boolean keepPrevious) {
        if (problem != null && keepPrevious) {
            throw Identity.unusable(file + ": " + problem, null);
        } else if (problem != null) {
            LOG.log(Level.WARNING,
                    file + ": " + problem + "; peers that verify it will not connect until you replace it");
        }
    }

    private static String state(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.lastModifiedTime() + " " + attributes.size() + " " + attributes.fileKey();
        } catch (IOException e) {
            throw Identity.unusable(file + ": no such file, or it cannot be read", e);
        }
    }

    /** Returns the metrics of the certificates in use. */
    public synchronized String metrics() {
        Exposition text = new Exposition().metric(Metric.TLS_EXPIRY_TIMESTAMP_SECONDS)
                .sample((double) identity.validUntil().getEpochSecond(), "file", "certificate");
        Arrays.stream(authorities).mapToLong(one -> one.getNotAfter().toInstant().getEpochSecond()).max()
                .ifPresent(last -> text.sample((double) last, "file", "authority"));
        return text.metric(Metric.TLS_RELOAD_FAILED)
                .sample(reloadFailure == null ? 0 : 1).toString();
    }

    /** Of the port for JDBC. */
    public SslContext jdbc() {
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(keys).sslProvider(SslProvider.JDK);
            return (clients == null ? builder : builder.trustManager(clients).clientAuth(clientCertificates())).build();
        } catch (IOException e) {
            throw Identity.unusable("TLS cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns the keys and the trust of the JDBC port for a server that does not use Netty. That server must itself request client certificates. */
    public SSLContext clientPortContext() {
        return ((JdkSslContext) jdbc()).context();
    }

    private ClientAuth clientCertificates() {
        return files.requireClientCertificate() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
    }

    /** Of the port for gRPC. */
    public ServerCredentials grpc() {
        TlsServerCredentials.Builder builder = TlsServerCredentials.newBuilder().keyManager(keys);
        return (clients == null
                ? builder
                : builder.trustManager(clients).clientAuth(files.requireClientCertificate()
                        ? TlsServerCredentials.ClientAuth.REQUIRE
                        : TlsServerCredentials.ClientAuth.OPTIONAL))
                .build();
    }

    /** Of the port for operators, where nobody must show a certificate, as probes and scrapers have none. */
    public HttpTls operators() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[]{keys}, operators == null ? null : new TrustManager[]{operators}, null);
            return new HttpTls(context, operators == null ? null : operators::isKnown);
        } catch (GeneralSecurityException e) {
            throw Identity.unusable("TLS cannot be used: " + e.getMessage(), e);
        }
    }

    /** Between the nodes of a cluster: each shows a certificate of the authority that names a member's host. */
    public StoreCredentials nodes() {
        return new StoreCredentials(
                TlsServerCredentials.newBuilder().keyManager(keys).trustManager(nodes)
                        .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE).build(),
                toNodes());
    }

    /** To the nodes of a cluster. */
    public ChannelCredentials toNodes() {
        return TlsChannelCredentials.newBuilder().keyManager(keys).trustManager(nodes).build();
    }

    @Override
    public void close() {
        if (looking != null) {
            looking.shutdownNow();
        }
    }

    /** Otherwise whoever has a certificate for a client could speak as a node. */
    private final class OfMember implements SslSocketAndEnginePeerVerifier {
        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            verify(chain[0]);
            handshakes.verifyPeerCertificate(chain, type, socket);
        }

        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            verify(chain[0]);
            handshakes.verifyPeerCertificate(chain, type, engine);
        }

        private void verify(X509Certificate shown) throws CertificateException {
            List<String> names = Identity.names(shown);
            if (members.get().stream().noneMatch(host -> Identity.covers(names, host))) {
                throw new CertificateException(
                        "the peer's TLS certificate is issued for " + names
                                + ", which matches no node of this cluster");
            }
        }
    }
}
