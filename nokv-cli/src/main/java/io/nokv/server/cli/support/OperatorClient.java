package io.nokv.server.cli.support;

import io.nokv.base.net.Watchdog;
import io.nokv.base.token.TokenFile;
import io.nokv.fsmeta.client.NamespaceClientOptions.Login;
import io.nokv.server.doctor.Doctor;
import io.nokv.server.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/** Asks the HTTP port of a server. Its text is the address. */
public final class OperatorClient implements Doctor.Server {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HostPort at;
    private final Login login;
    private final ClientTls settings;
    private final URI address;

    public OperatorClient(HostPort at, Servers servers) {
        this.at = at;
        this.login = servers.login();
        this.settings = servers.tls().load();
        this.address = URI.create((settings == null ? "http://" : "https://")
                + (at.host().contains(":") ? "[" + at.host() + "]" : at.host()) + ":" + at.port());
    }

    @Override
    public Doctor.Answer get(String path) throws IOException {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        if (settings != null) {
            builder.sslContext(settings.http());
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(address.resolve(path)).timeout(TIMEOUT);
        // The server rejects a login without TLS from another machine, so sending it would only expose it.
        if (login != null && (settings != null || InetAddress.getByName(address.getHost()).isLoopbackAddress())) {
            request.header("Authorization", authorization(login));
        }
        try (HttpClient client = builder.build()) {
            HttpResponse<InputStream> response = client.send(request.build(), BodyHandlers.ofInputStream());
            // The timeout of the request does not cover the body of its response.
            try (InputStream body = response.body(); Watchdog watchdog = new Watchdog(body)) {
                return new Doctor.Answer(response.statusCode(),
                        new String(watchdog.watch(body).readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    public HostPort at() {
        return at;
    }

    private static String authorization(Login login) {
        if (login.tokenFile() == null) {
            return "Basic " + Base64.getEncoder()
                    .encodeToString((login.user() + ":" + login.password()).getBytes(StandardCharsets.UTF_8));
        }
        try {
            return TokenFile.open(login.tokenFile()).authorization();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
