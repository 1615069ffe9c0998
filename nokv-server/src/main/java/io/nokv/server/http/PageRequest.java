package io.nokv.server.http;

import io.nokv.fsmeta.api.Caller;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A request for a page.
 *
 * @param query the first value of each parameter
 * @param header gives the value of a header, or null
 * @param local whether it comes directly from the server's machine
 * @param body unread, so that a page can authenticate the caller first
 */
public record PageRequest(String method, String path, Map<String, String> query, Caller caller,
        UnaryOperator<String> header, boolean local, InputStream body) {
    /** Creates a remote request without a body. */
    public PageRequest(String method, String path, Map<String, String> query, Caller caller,
            UnaryOperator<String> header) {
        this(method, path, query, caller, header, false, InputStream.nullInputStream());
    }

    /** @param rawQuery of a URI, or null */
    static Map<String, String> parameters(String rawQuery) {
        Map<String, String> parameters = new HashMap<>();
        for (String part : rawQuery == null ? new String[0] : rawQuery.split("&")) {
            int equals = part.indexOf('=');
            parameters.putIfAbsent(decoded(equals < 0 ? part : part.substring(0, equals)),
                    equals < 0 ? "" : decoded(part.substring(equals + 1)));
        }
        return parameters;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
