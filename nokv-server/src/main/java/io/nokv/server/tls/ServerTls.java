package io.nokv.server.tls;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.nokv.base.error.NokvException;
import io.nokv.raft.transport.StoreCredentials;
import io.nokv.server.config.TlsSection;
import io.nokv.server.http.HttpTls;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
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
        Identity identity = Identity.read(Path.of(config.certificate()), Path.of(config.key()));
        return Arrays.stream(identity.chain()).map(one -> one.getNotAfter().toInstant()).min(Instant::compareTo)
                .orElseThrow();
    }

    private static final System.Logger LOG = System.getLogger(ServerTls.class.getName());
    private static final long LOOK_MILLIS = 1_000;

    private final TlsSection files;
    private final Supplier<Collection<String>> members;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    /** For clients, who are known by their certificate alone; null without an authority. */
    private final AdvancedTlsX509TrustManager clients;
    /** For those who ask the HTTP port; null without an authority. */
    private final KnownClients operators;
    /** For nodes, whose certificates also name a member of the cluster; null without an authority. */
    private final AdvancedTlsX509TrustManager nodes;
    private List<FileTime> read = List.of();
    /** Null unless the files are looked at again. */
    private ScheduledExecutorService looking;

    private ServerTls(TlsSection files, Supplier<Collection<String>> members) {
        this.files = files;
        this.members = members;
        boolean known = !files.authority().isEmpty();
        clients = known ? Identity.trust(AdvancedTlsX509TrustManager.newBuilder()) : null;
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
        tls.readIfChanged();
        return tls;
    }

    /** {@link #read}, and looks at the files every second from now on. Close it. */
    public static ServerTls open(TlsSection files, Supplier<Collection<String>> members) {
        ServerTls tls = read(files, members);
        tls.looking = Executors
                .newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("nokv-tls-files").factory());
        tls.looking.scheduleWithFixedDelay(tls::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        return tls;
    }

    private void look() {
        try {
            if (readIfChanged()) {
                LOG.log(Level.INFO, "reloaded the TLS files");
            }
        } catch (NokvException e) {
            LOG.log(Level.WARNING, "the changed TLS files are invalid; keeping the previous ones: " + e.getMessage());
        }
    }

    /** Whether they had changed. */
    synchronized boolean readIfChanged() {
        List<FileTime> now = new ArrayList<>();
        for (String file : List.of(files.certificate(), files.key(), files.authority())) {
            now.add(file.isEmpty() ? FileTime.fromMillis(0) : changed(Path.of(file)));
        }
        if (now.equals(read)) {
            return false;
        }
        // Files that cannot be used are looked at again when they change.
        read = now;
        Identity identity = Identity.read(Path.of(files.certificate()), Path.of(files.key()));
        try {
            if (clients != null) {
                X509Certificate[] authorities = Identity.certificates(Path.of(files.authority()));
                clients.updateTrustCredentials(authorities);
                nodes.updateTrustCredentials(authorities);
                operators.update(authorities);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw Identity.unusable(files.authority() + ": " + e.getMessage(), e);
        }
        keys.updateIdentityCredentials(identity.chain(), identity.key());
        return true;
    }

    private static FileTime changed(Path file) {
        try {
            return Files.getLastModifiedTime(file);
        } catch (IOException e) {
            throw Identity.unusable(file + ": no such file, or it cannot be read", e);
        }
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
        }

        @Override
        public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            verify(chain[0]);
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
