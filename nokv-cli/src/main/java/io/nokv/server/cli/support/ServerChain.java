package io.nokv.server.cli.support;

import io.nokv.server.tls.ClientTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A TLS handshake that fetches a server's certificates, and sends no request. */
public final class ServerChain {
    private static final int TIMEOUT_MILLIS = 30_000;

    private ServerChain() {}

    /** Returns the last certificate of the first server that responds. It is verified only as far as {@code tls} requires. */
    public static X509Certificate top(List<HostPort> addresses, ClientTls tls) {
        CommandFailure failure = null;
        for (HostPort address : addresses) {
            try (SSLSocket socket = (SSLSocket) tls.http().getSocketFactory().createSocket()) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[]{"h2"});
                socket.setSSLParameters(parameters);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
                socket.startHandshake();
                return (X509Certificate) List.of(socket.getSession().getPeerCertificates()).getLast();
            } catch (SSLException e) {
                failure = new CommandFailure(ExitCode.UNAVAILABLE, "the TLS handshake with " + address + " failed: "
                        + e.getMessage() + "; if the server has no TLS, run nokv secure in its project");
            } catch (IOException e) {
                failure = Unreachable.failure(address, e, Servers.USUAL_PORT);
            }
        }
        throw Objects.requireNonNull(failure);
    }
}
