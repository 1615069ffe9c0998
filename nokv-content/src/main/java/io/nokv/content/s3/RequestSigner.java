package io.nokv.content.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** The requests of one method to one bucket within one second, with Signature Version 4. They share their key, and all signed headers but one. Immutable. */
final class RequestSigner {
    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String HMAC = "HmacSHA256";
    private static final String EMPTY_SHA256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    /** A range read, or a write whose payload is protected by its signed MD5. */
    enum Method {
        GET("range", "host;range;", EMPTY_SHA256), PUT("content-md5", "content-md5;host;", "UNSIGNED-PAYLOAD"),
        /** A write that fails if the object exists. */
        PUT_IF_ABSENT("content-md5", "content-md5;host;if-none-match;", "UNSIGNED-PAYLOAD");

        private final String ownHeader;
        private final String firstNames;
        private final String payloadHash;

        Method(String ownHeader, String firstNames, String payloadHash) {
            this.ownHeader = ownHeader;
            this.firstNames = firstNames;
            this.payloadHash = payloadHash;
        }
    }

    private final Method method;
    private final AwsCredentials keys;
    private final long second;
    private final String host;
    private final String headerLines;
    /** Null if the requests are anonymous. */
    private final @Nullable SecretKeySpec key;
    private final String canonicalEnd;
    private final String signedStart;
    private final String authorization;

    /**
     * @param headers further headers, by lowercase name
     * @param region null for anonymous requests
     * @param second the time of the requests, since the epoch
     */
    RequestSigner(Method method, String host, Map<String, String> headers, @Nullable String region, AwsCredentials keys,
            long second)
            throws GeneralSecurityException {
        this.method = method;
        this.keys = keys;
        this.second = second;
        this.host = host;
        String now = TIME.format(Instant.ofEpochSecond(second));
        List<String> scope = List.of(now.substring(0, 8), String.valueOf(region), "s3", "aws4_request");
        SortedMap<String, String> all = new TreeMap<>(headers);
        all.put("host", host);
        if (method == Method.PUT_IF_ABSENT) {
            all.put("if-none-match", "*");
        }
        all.put("x-amz-date", now);
        all.put("x-amz-content-sha256", method.payloadHash);
        if (keys instanceof AwsSessionCredentials session) {
            all.put("x-amz-security-token", session.sessionToken().trim());
        }
        SecretKeySpec derived = new SecretKeySpec(("AWS4" + keys.secretAccessKey()).getBytes(UTF_8), HMAC);
        for (String part : scope) {
            derived = new SecretKeySpec(hmac(derived, part), HMAC);
        }
        this.key = region == null ? null : derived;
        // Sorted by name, the host and the header of each request precede these.
        SortedMap<String, String> signed = all.subMap("x-amz-", "x-amz.");
        String names = method.firstNames + String.join(";", signed.keySet());
        this.headerLines = lines(all, "\r\n");
        this.canonicalEnd = (method == Method.PUT_IF_ABSENT ? "if-none-match:*\n" : "") + lines(signed, "\n") + "\n"
                + names + "\n" + method.payloadHash;
        this.signedStart = "AWS4-HMAC-SHA256\n" + now + "\n" + String.join("/", scope) + "\n";
        this.authorization = printable("authorization:AWS4-HMAC-SHA256 Credential=" + keys.accessKeyId() + "/"
                + String.join("/", scope) + ", SignedHeaders=" + names + ", Signature=");
    }

    private static String lines(Map<String, String> headers, String end) {
        StringBuilder lines = new StringBuilder();
        headers.forEach((name, value) -> lines.append(name).append(':').append(printable(value)).append(end));
        return lines.toString();
    }

    private static String printable(String value) {
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("a header has a control character");
        }
        return value;
    }

    private static byte[] hmac(SecretKeySpec key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(key);
        return mac.doFinal(text.getBytes(UTF_8));
    }

    boolean isFor(AwsCredentials currentKeys, long currentSecond) {
        return second == currentSecond && keys.equals(currentKeys);
    }

    /**
     * Returns the bytes of a request. The path and the query are encoded already, and the query has at most one parameter.
     *
     * @param value the range of a GET, or the MD5 of a PUT
     */
    byte[] request(String path, String query, String value, byte[] body, int length) throws GeneralSecurityException {
        String own = method.ownHeader + ":" + value;
        String verb = method == Method.GET ? "GET" : "PUT";
        String signature = "";
        if (key != null) {
            String first = method == Method.GET ? "host:" + host + "\n" + own : own + "\nhost:" + host;
            String canonical = verb + "\n" + path + "\n" + query + "\n" + first + "\n" + canonicalEnd;
            HexFormat hex = HexFormat.of();
            String hash = hex.formatHex(MessageDigest.getInstance("SHA-256").digest(canonical.getBytes(UTF_8)));
            signature = authorization + hex.formatHex(hmac(key, signedStart + hash)) + "\r\n";
        }
        String payload = method == Method.GET
                ? ""
                : "content-type:application/octet-stream\r\ncontent-length:" + length + "\r\n";
        byte[] head = (verb + " " + path + (query.isEmpty() ? "" : "?") + query + " HTTP/1.1\r\n" + headerLines + own
                + "\r\n" + payload + signature + "\r\n").getBytes(UTF_8);
        byte[] request = Arrays.copyOf(head, head.length + length);
        System.arraycopy(body, 0, request, head.length, length);
        return request;
    }
}
