package io.nokv.sql.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;

/** The notices of one response. A batch can cause any number, so only the latest distinct ones are sent. Thread-safe. */
final class NoticeHeaders {
    private static final String NAME = "X-Nokv-Notice";
    private static final int MAX_NOTICE_CHARS = 800;
    /** By default, nginx accepts 4 KiB of response headers. */
    private static final int MAX_BYTES = 3_000;

    private final LinkedHashSet<String> encoded = new LinkedHashSet<>();
    private int omitted;

    synchronized void add(String text) {
        encoded.addLast(encode(text.substring(0, Math.min(text.length(), MAX_NOTICE_CHARS))));
        while (encoded.size() > 1
                && encoded.stream().mapToInt(value -> NAME.length() + value.length()).sum() > MAX_BYTES) {
            encoded.removeFirst();
            omitted++;
        }
    }

    /** Adds the notices to a response, and clears them. */
    synchronized void moveTo(HttpHeaders headers) {
        while (!encoded.isEmpty()) {
            headers.add(NAME, encoded.removeFirst());
        }
        if (omitted > 0) {
            headers.add(NAME, encode("earlier notices that were omitted: " + omitted));
            omitted = 0;
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
