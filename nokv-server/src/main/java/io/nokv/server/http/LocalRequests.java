package io.nokv.server.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.util.List;
import java.util.regex.Pattern;

/** Distinguishes a browser on the server's machine from remote clients, including those behind a reverse proxy on that machine. */
final class LocalRequests {
    private static final Pattern LOOPBACK_HOST = Pattern
            .compile("(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]*)?", Pattern.CASE_INSENSITIVE);
    private static final List<String> PROXY_HEADERS = List.of("Forwarded", "Via", "X-Forwarded-For",
            "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP");

    private LocalRequests() {}

    /** Returns whether a request comes from loopback, names a loopback host, and shows no sign of a proxy. */
    static boolean isLocal(HttpExchange exchange) {
        Headers headers = exchange.getRequestHeaders();
        String host = headers.getFirst("Host");
        // Browsers do not speak HTTP/1.0, but a proxy that adds no headers often does.
        return exchange.getRemoteAddress().getAddress().isLoopbackAddress()
                && !exchange.getProtocol().equals("HTTP/1.0") && host != null && LOOPBACK_HOST.matcher(host).matches()
                && PROXY_HEADERS.stream().noneMatch(headers::containsKey);
    }
}
