package io.nokv.content.s3;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * A shortcut for reading ranges of S3 objects, which saves most of the CPU time of a small read. After the SDK has read one range of a bucket, this class
 * repeats that request with other keys, on connections of its own. It accepts only a plain success; the SDK sends any other request again, and so handles
 * all redirects and errors. The Python module {@code nokv._s3_ranges} does the same. Thread-safe.
 */
final class RangeShortcut implements ExecutionInterceptor, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RangeShortcut.class.getName());
    private static final int PARTIAL_CONTENT = 206;
    private static final Pattern SIGNATURE = Pattern
            .compile("AWS4-HMAC-SHA256 Credential=.*/\\d{8}/([^/]+)/s3/aws4_request,");
    private static final List<String> REPEATED_HEADERS = List.of("user-agent", "x-amz-request-payer");

    /**
     * The parts of a successful request that are the same for every key of its bucket.
     *
     * @param region null if the request had no signature
     * @param skewSeconds the SDK's correction of a wrong clock
     */
    private record Template(RangeConnections connections, String host, String pathPrefix, Map<String, String> headers,
            @Nullable String region, long skewSeconds) {}

    private record Signing(Template template, RangeSigner signer) {}

    private final AwsCredentialsProvider credentials;
    private final TrustManager @Nullable [] trusted;
    private final ProxyConfiguration proxy;
    private final Map<String, Template> templates = new ConcurrentHashMap<>();
    private final Map<String, Signing> signers = new ConcurrentHashMap<>();
    private final Map<URI, RangeConnections> servers = new HashMap<>();
    private boolean isClosed;

    /** @param trusted null for Java's trust store */
    RangeShortcut(AwsCredentialsProvider credentials, TrustManager @Nullable [] trusted, ProxyConfiguration proxy) {
        this.credentials = credentials;
        this.trusted = trusted;
        this.proxy = proxy;
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        if (context.request() instanceof GetObjectRequest get && !templates.containsKey(get.bucket())
                && context.httpResponse().statusCode() == PARTIAL_CONTENT
                && context.httpResponse().firstMatchingHeader("Content-Length").isPresent()) {
            try {
                learn(get, context.httpRequest());
            } catch (GeneralSecurityException | RuntimeException e) {
                LOG.log(System.Logger.Level.DEBUG, "the SDK sends all reads of bucket " + get.bucket(), e);
            }
        }
    }

    private void learn(GetObjectRequest get, SdkHttpRequest sent) throws GeneralSecurityException {
        String key = SdkHttpUtils.urlEncodeIgnoreSlashes(get.key());
        String path = sent.encodedPath();
        String authorization = sent.firstMatchingHeader("Authorization").orElse("");
        Matcher signature = SIGNATURE.matcher(authorization);
        boolean isSigned = signature.lookingAt();
        URI server = sent.getUri().resolve("/");
        if (!path.endsWith("/" + key) || (!isSigned && !authorization.isEmpty()) || usesProxy(server)) {
            return;
        }
        Map<String, String> headers = new HashMap<>();
        REPEATED_HEADERS.forEach(name -> sent.firstMatchingHeader(name).ifPresent(value -> headers.put(name, value)));
        long skewSeconds = sent.firstMatchingHeader("X-Amz-Date")
                .map(date -> RangeSigner.TIME.parse(date, Instant::from).getEpochSecond() - nowSeconds()).orElse(0L);
        templates.put(get.bucket(), new Template(connections(server, sent), server.getRawAuthority(),
                path.substring(0, path.length() - key.length()), headers, isSigned ? signature.group(1) : null,
                skewSeconds));
    }

    private boolean usesProxy(URI server) {
        String host = server.getHost().toLowerCase(Locale.ROOT);
        ProxySelector selector = ProxySelector.getDefault();
        return (proxy.host() != null && proxy.nonProxyHosts().stream().noneMatch(host::matches))
                || (selector != null && !selector.select(server).equals(List.of(Proxy.NO_PROXY)));
    }

    private synchronized RangeConnections connections(URI server, SdkHttpRequest sent) throws GeneralSecurityException {
        RangeConnections known = servers.get(server);
        if (known == null) {
            SSLContext tls = sent.protocol().equals("http") ? null : SSLContext.getInstance("TLS");
            if (tls != null) {
                tls.init(null, trusted, null);
            }
            known = new RangeConnections(sent.host(), sent.port(), tls == null ? null : tls.getSocketFactory());
            servers.put(server, known);
        }
        if (isClosed) {
            known.close();
        }
        return known;
    }

    private static long nowSeconds() {
        return System.currentTimeMillis() / 1_000;
    }

    /** Implements {@link S3Clients#tryRead}. */
    @Nullable
    GetObjectResponse read(String bucket, String key, @Nullable String versionId, long offset, byte[] into) {
        Template template = templates.get(bucket);
        // The SDK reports an interrupt.
        if (template == null || key.isEmpty() || key.startsWith("/") || Thread.currentThread().isInterrupted()) {
            return null;
        }
        AwsCredentials keys = credentials.resolveCredentials();
        try {
            String range = offset + "-" + (offset + into.length - 1);
            Map<String, String> headers = template.connections.get(signer(bucket, template, keys).request(
                    template.pathPrefix + SdkHttpUtils.urlEncodeIgnoreSlashes(key),
                    versionId == null ? "" : "versionId=" + SdkHttpUtils.urlEncode(versionId), "bytes=" + range), into);
            String sentRange = headers.getOrDefault("content-range", "");
            if (!sentRange.startsWith("bytes " + range + "/")) {
                throw new IOException("the service sent the range " + sentRange);
            }
            return GetObjectResponse.builder().contentRange(sentRange).eTag(headers.get("etag"))
                    .versionId(headers.get("x-amz-version-id")).build();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            LOG.log(System.Logger.Level.DEBUG, () -> "the SDK repeats the read of s3://" + bucket + "/" + key, e);
            templates.remove(bucket, template);
            return null;
        }
    }

    private RangeSigner signer(String bucket, Template template, AwsCredentials keys) throws GeneralSecurityException {
        long second = nowSeconds() + template.skewSeconds;
        Signing known = signers.get(bucket);
        if (known == null || !known.template.equals(template) || !known.signer.isFor(keys, second)) {
            known = new Signing(template,
                    new RangeSigner(template.host, template.headers, template.region, keys, second));
            signers.put(bucket, known);
        }
        return known.signer;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        templates.clear();
        servers.values().forEach(RangeConnections::close);
    }
}
