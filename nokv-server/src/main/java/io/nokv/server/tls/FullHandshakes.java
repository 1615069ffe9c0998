package io.nokv.server.tls;

import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * The rule that a session with a client certificate is not resumed. A resumption skips the trust manager, so it would accept a certificate that has expired
 * or whose CA was removed. Open connections are not affected. Thread-safe.
 */
final class FullHandshakes implements SslSocketAndEnginePeerVerifier {
    private final Set<SSLSession> pending = Collections.newSetFromMap(new WeakHashMap<>());

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String type, Socket socket) {
        if (socket instanceof SSLSocket tls && !tls.getUseClientMode()) {
            forbidResumption(tls.getHandshakeSession());
        }
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String type, SSLEngine engine) {
        if (!engine.getUseClientMode()) {
            forbidResumption(engine.getHandshakeSession());
        }
    }

    private synchronized void forbidResumption(SSLSession session) {
        if (session.getProtocol().equals("TLSv1.3")) {
            session.invalidate();
        } else {
            // TLS 1.2 has promised a ticket, which the JDK omits for an invalid session. With a bound value, it sends an empty one and caches the session.
            session.putValue(FullHandshakes.class.getName(), true);
            pending.add(session);
        }
    }

    /** Invalidates the sessions of TLS 1.2 whose handshakes have ended. */
    synchronized void invalidateCached() {
        for (SSLSession session : pending.stream().filter(each -> each.getSessionContext() != null).toList()) {
            pending.remove(session);
            session.invalidate();
        }
    }
}
