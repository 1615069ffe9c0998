package io.nokv.server.avatica;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.login.FailedLogins;
import io.nokv.fsmeta.api.Users;
import io.nokv.server.access.LoggedLogins;
import io.nokv.server.config.AvaticaSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.http.BlockingRequests;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.avatica.server.HttpServer;
import org.apache.calcite.avatica.server.ServerCustomizer;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/** Apache's Avatica server with its Basic or Digest authentication, at the address and with the certificate of the other ports. */
public final class AvaticaListener implements AutoCloseable {
    /** The role that a user needs in the password file. */
    private static final String ROLE = "nokv";

    private final HttpServer http;
    private final String address;
    private boolean closed;

    private AvaticaListener(HttpServer http, String address) {
        this.http = http;
        this.address = address;
    }

    /**
     * Starts listening. Call {@link AvaticaAddOn#check} first.
     *
     * @throws NokvException IO_ERROR, naming the address, if the port is in use
     */
    public static AvaticaListener start(NokvConfig config, @Nullable ServerTls tls, BlockingRequests requests,
            Users users) {
        AvaticaSection section = config.avatica();
        int port = Objects.requireNonNull(section.port(), "avatica.port");
        ServerCustomizer<Server> customizer = jetty -> customize(jetty, config, tls);
        HttpServer.Builder<Server> builder = HttpServer.Builder.<Server>newBuilder().withPort(port)
                .withHandler(new AuthenticatedHandler(requests, users))
                .withServerCustomizers(List.of(customizer), Server.class);
        String passwords = Path.of(section.passwordFile()).toAbsolutePath().toString();
        String[] roles = {ROLE};
        HttpServer http = (section.usesDigest()
                ? builder.withDigestAuthentication(passwords, roles)
                : builder.withBasicAuthentication(passwords, roles)).build();
        try {
            http.start();
        } catch (RuntimeException e) {
            http.stop();
            throw new NokvException(FailureCode.IO_ERROR, "the Avatica listener cannot listen on " + config.listen()
                    + ":" + port + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
        return new AvaticaListener(http, config.listen() + ":" + http.getPort());
    }

    private static void customize(Server jetty, NokvConfig config, @Nullable ServerTls tls) {
        ServerConnector connector = (ServerConnector) jetty.getConnectors()[0];
        connector.setHost(config.listen());
        if (tls != null) {
            // The builder's own option needs a key store, and would not see a renewed certificate.
            SslContextFactory.Server factory = new SslContextFactory.Server();
            factory.setSslContext(tls.clientPortContext());
            factory.setNeedClientAuth(config.tls().requireClientCertificate());
            connector.addFirstConnectionFactory(new SslConnectionFactory(factory, HttpVersion.HTTP_1_1.asString()));
        }
        ErrorHandler errors = new ErrorHandler();
        errors.setShowStacks(false);
        errors.setShowServlet(false);
        jetty.setErrorHandler(errors);
        FailedLogins failures = new FailedLogins("Avatica", System::nanoTime);
        jetty.setRequestLog((request, response) -> logFailure(failures, request, response));
    }

    /** Jetty checks the password before any handler runs, so only the response shows a failed login. */
    private static void logFailure(FailedLogins failures, Request request, Response response) {
        String authorization = request.getHeader("Authorization");
        String challenge = Objects.requireNonNullElse(response.getHeader("WWW-Authenticate"), "");
        boolean isWrong = response.getStatus() == HttpStatus.UNAUTHORIZED_401 && !challenge.contains("stale=true");
        boolean isForbidden = response.getStatus() == HttpStatus.FORBIDDEN_403 && request.getHeader("Origin") == null;
        if (authorization != null && (isWrong || isForbidden)) {
            failures.log(FailedLogins.addressOf(request.getRemoteInetSocketAddress()),
                    LoggedLogins.claimedUser(authorization),
                    isWrong
                            ? "the name and password are not in the password file"
                            : "the user lacks the role " + ROLE + " in the password file, or may not log in to NoKV");
        }
    }

    /** Returns HOST:PORT. */
    public String address() {
        return address;
    }

    /** Stops listening. Idempotent. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            http.stop();
        }
    }
}
