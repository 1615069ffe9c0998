package io.nokv.gateway.s3;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Percent-encoding as signatures of S3 have it: everything but letters, digits and {@code -._~}. */
final class Uris {
    private static final String HEX = "0123456789ABCDEF";

    private Uris() {}

    static String encode(byte[] bytes, boolean keepSlash) {
        StringBuilder out = new StringBuilder(bytes.length + 16);
        for (byte b : bytes) {
            char c = (char) (b & 0xff);
            if (c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || "-._~".indexOf(c) >= 0
                    || keepSlash && c == '/') {
                out.append(c);
            } else {
                out.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
            }
        }
        return out.toString();
    }

    static String encode(String text, boolean keepSlash) {
        return encode(text.getBytes(StandardCharsets.UTF_8), keepSlash);
    }

    /** @param plusIsSpace as in a query */
    static String decode(String text, boolean plusIsSpace) {
        if (text.indexOf('%') < 0) {
            return plusIsSpace ? text.replace('+', ' ') : text;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%') {
                if (i + 2 >= text.length() || Character.digit(text.charAt(i + 1), 16) < 0
                        || Character.digit(text.charAt(i + 2), 16) < 0) {
                    throw S3Error.INVALID_ARGUMENT.because("an escape in the address is broken: " + text);
                }
                out.write(Character.digit(text.charAt(i + 1), 16) << 4 | Character.digit(text.charAt(i + 2), 16));
                i += 2;
            } else {
                int point = plusIsSpace && c == '+' ? ' ' : text.codePointAt(i);
                out.writeBytes(Character.toString(point).getBytes(StandardCharsets.UTF_8));
                i += Character.charCount(point) - 1;
            }
        }
        String decoded = out.toString(StandardCharsets.UTF_8);
        if (!Arrays.equals(decoded.getBytes(StandardCharsets.UTF_8), out.toByteArray())) {
            // Replacement characters would make different keys equal.
            throw S3Error.INVALID_ARGUMENT.because("the URL is not valid UTF-8: " + text);
        }
        return decoded;
    }

    /** Parameters by name; one without a value has an empty one. */
    static SortedMap<String, String> query(String raw) {
        SortedMap<String, String> parameters = new TreeMap<>();
        if (raw != null && !raw.isEmpty()) {
            for (String pair : raw.split("&")) {
                if (pair.isEmpty()) {
                    continue;
                }
                int equals = pair.indexOf('=');
                String name = decode(equals < 0 ? pair : pair.substring(0, equals), true);
                // Only the filter of events is a list.
                parameters.merge(name, equals < 0 ? "" : decode(pair.substring(equals + 1), true),
                        (earlier, later) -> name.equals("events") ? earlier + "," + later : later);
            }
        }
        return parameters;
    }

    /** Returns the query as it is signed. The order is that of the encoded names, so {@code a=2} precedes {@code a-b=1}. */
    static String canonicalQuery(Map<String, String> parameters) {
        SortedMap<String, String> encoded = new TreeMap<>();
        parameters.forEach((name, value) -> encoded.put(encode(name, false), encode(value, false)));
        return encoded.entrySet().stream().map(pair -> pair.getKey() + "=" + pair.getValue())
                .collect(Collectors.joining("&"));
    }
}
