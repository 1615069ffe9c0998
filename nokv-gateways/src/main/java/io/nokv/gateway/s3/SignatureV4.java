package io.nokv.gateway.s3;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Checks AWS Signature Version 4, in a header or in the address. Thread-safe. */
final class SignatureV4 {
    static final String UNSIGNED = "UNSIGNED-PAYLOAD";
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");
    private static final Duration MOST_SKEW = Duration.ofMinutes(15);
    private static final int MAX_SIGNING_KEYS = 4_096;
    private static final int MAX_CACHED_REGION_LENGTH = 64;
    private static final Duration LONGEST = Duration.ofDays(7);
    /**
     * The texts that a signer may have seen in the bytes of a header: Latin-1; UTF-8 with Unicode's spaces collapsed, as Python does; and UTF-8. For
     * ASCII they are the same.
     */
    private static final List<UnaryOperator<String>> HEADER_READINGS = List.of(UnaryOperator.identity(),
            value -> HeaderText.decode(value).replaceAll("(?U)\\s+", " ").strip(), HeaderText::decode);

    /** What signs the parts of a body: each signature has that of the part before in it. Not thread-safe. */
    static final class Chain {
        private final String accessKey;
        private final String secret;
        private final byte[] key;
        private final String where;
        private String previous;

        private Chain(String accessKey, String secret, byte[] key, String where, String seed) {
            this.accessKey = accessKey;
            this.secret = secret;
            this.key = key;
            this.where = where;
            this.previous = seed;
        }

        String secret() {
            return secret;
        }

        /** Returns the id of the access key that has signed the request. */
        String accessKey() {
            return accessKey;
        }

        void checkChunk(String signature, byte[] sha256) {
            check("AWS4-HMAC-SHA256-PAYLOAD\n" + where + previous + "\n" + hex(sha256(new byte[0])) + "\n"
                    + hex(sha256), signature);
        }

        void checkTrailer(String signature, String lines) {
            check("AWS4-HMAC-SHA256-TRAILER\n" + where + previous + "\n"
                    + hex(sha256(lines.getBytes(StandardCharsets.UTF_8))), signature);
        }

        private void check(String toSign, String signature) {
            String expected = hex(hmac(key, toSign));
            if (signature == null || !isSame(expected, signature)) {
                throw S3Error.SIGNATURE_DOES_NOT_MATCH.because("the signature of a part of the body is wrong");
            }
            previous = expected;
        }
    }

    private final AccessKeys keys;
    private final Clock clock;
    /** The keys of valid signatures by secret, date and region. Deriving one takes four HMACs. */
    private final Map<List<String>, byte[]> signingKeys = new ConcurrentHashMap<>();

    SignatureV4(AccessKeys keys, Clock clock) {
        this.keys = keys;
        this.clock = clock;
    }

    /** Refuses what is not signed, or not right. */
    Chain check(Request request) {
        String header = request.header("authorization");
        if (header == null && request.has("X-Amz-Signature")) {
            Map<String, String> query = new TreeMap<>(request.query());
            String signature = query.remove("X-Amz-Signature");
            return check(request, query, query.get("X-Amz-Credential"), query.get("X-Amz-SignedHeaders"), signature,
                    query.get("X-Amz-Date"), expiry(query.get("X-Amz-Expires")),
                    query.getOrDefault("X-Amz-Content-Sha256", UNSIGNED));
        }
        if (header == null || !header.startsWith(ALGORITHM + " ")) {
            throw S3Error.ACCESS_DENIED.because("requests are signed with " + ALGORITHM
                    + (request.has("AWSAccessKeyId")
                            ? "; presign the URL with Signature Version 4, which boto3 calls s3v4"
                            : ""));
        }
        Map<String, String> fields = new TreeMap<>();
        for (String field : header.substring(ALGORITHM.length()).split(",")) {
            int equals = field.indexOf('=');
            if (equals > 0) {
                fields.put(field.substring(0, equals).strip(), field.substring(equals + 1).strip());
            }
        }
        String payload = request.header("x-amz-content-sha256");
        return check(request, request.query(), fields.get("Credential"), fields.get("SignedHeaders"),
                fields.get("Signature"), request.header("x-amz-date"), null, payload == null ? UNSIGNED : payload);
    }

    private static Duration expiry(String seconds) {
        try {
            Duration expiry = Duration.ofSeconds(Long.parseLong(seconds));
            if (!expiry.isNegative() && expiry.compareTo(LONGEST) <= 0) {
                return expiry;
            }
        } catch (NumberFormatException e) {
            // Said below.
        }
        throw S3Error.INVALID_ARGUMENT.because("X-Amz-Expires is a number of seconds up to a week, not " + seconds);
    }

    private Chain check(Request request, Map<String, String> query, String credential, String signedHeaders,
            String signature, String time, Duration expiry, String payload) {
        String[] scope = credential == null ? new String[0] : credential.split("/");
        if (scope.length != 5 || signedHeaders == null || signature == null || time == null) {
            throw S3Error.ACCESS_DENIED.because("the signature lacks its credential, signed headers or date");
        }
        String secret = keys.secret(scope[0]);
        if (secret == null) {
            throw S3Error.INVALID_ACCESS_KEY_ID.because("there is no access key " + scope[0]);
        }
        if (!scope[3].equals("s3") || !scope[4].equals("aws4_request") || !time.startsWith(scope[1] + "T")) {
            throw S3Error.ACCESS_DENIED.because("the credential's scope must be DATE/REGION/s3/aws4_request");
        }
        checkTime(time, expiry);
        requireSigned(request, List.of(signedHeaders.split(";")));
        String where = time + "\n" + String.join("/", scope[1], scope[2], scope[3], scope[4]) + "\n";
        List<String> keyName = List.of(secret, scope[1], scope[2]);
        byte[] cached = signingKeys.get(keyName);
        byte[] key = cached != null
                ? cached
                : hmac(hmac(hmac(hmac(("AWS4" + secret).getBytes(StandardCharsets.UTF_8), scope[1]), scope[2]),
                        scope[3]), scope[4]);
        String canonical = "";
        for (UnaryOperator<String> reading : HEADER_READINGS) {
            canonical = canonicalRequest(request, query, signedHeaders, payload, reading);
            if (isSame(
                    hex(hmac(key, ALGORITHM + "\n" + where + hex(sha256(canonical.getBytes(StandardCharsets.UTF_8))))),
                    signature)) {
                if (cached == null && scope[2].length() <= MAX_CACHED_REGION_LENGTH) {
                    if (signingKeys.size() >= MAX_SIGNING_KEYS) {
                        signingKeys.clear();
                    }
                    signingKeys.put(keyName, key);
                }
                return new Chain(scope[0], secret, key, where, signature);
            }
        }
        throw S3Error.SIGNATURE_DOES_NOT_MATCH
                .because("the signature is wrong; signed would be: " + canonical.replace("\n", "\\n"));
    }

    private static String canonicalRequest(Request request, Map<String, String> query, String signedHeaders,
            String payload, UnaryOperator<String> reading) {
        StringBuilder canonical = new StringBuilder(request.method()).append('\n')
                .append(Uris.encode(request.path(), true)).append('\n')
                .append(Uris.canonicalQuery(request.rawQuery(), query.keySet())).append('\n');
        for (String name : signedHeaders.split(";")) {
            String value = request.headers().getOrDefault(name, "");
            canonical.append(name).append(':')
                    .append(reading.apply(value.contains("  ") ? value.replaceAll(" +", " ") : value))
                    .append('\n');
        }
        return canonical.append('\n').append(signedHeaders).append('\n').append(payload).toString();
    }

    /** Rejects unsigned headers that change the meaning of a request. With one, a presigned PUT could copy any object that its signer may read. */
    private static void requireSigned(Request request, List<String> signed) {
        for (String name : request.headers().keySet()) {
            boolean isSignificant = name.equals("host")
                    || name.startsWith("x-amz-") && !name.equals("x-amz-content-sha256");
            if (isSignificant && !signed.contains(name)) {
                throw S3Error.ACCESS_DENIED.because("the header " + name + " is not signed");
            }
        }
    }

    private void checkTime(String time, Duration expiry) {
        Instant signed;
        try {
            signed = LocalDateTime.parse(time, TIME).toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            throw S3Error.ACCESS_DENIED.because("the date of the signature is no date: " + time);
        }
        Duration age = Duration.between(signed, clock.instant());
        if (age.compareTo(MOST_SKEW.negated()) < 0 || expiry == null && age.compareTo(MOST_SKEW) > 0) {
            throw S3Error.REQUEST_TIME_TOO_SKEWED.because("the request was signed at " + signed + ", and it is "
                    + clock.instant());
        }
        if (expiry != null && age.compareTo(expiry) > 0) {
            throw S3Error.ACCESS_DENIED.because("the address has expired");
        }
    }

    private static boolean isSame(String expected, String given) {
        return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }

    static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has " + algorithm, e);
        }
    }

    private static byte[] sha256(byte[] bytes) {
        return digest("SHA-256").digest(bytes);
    }

    static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has HmacSHA256", e);
        }
    }

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
