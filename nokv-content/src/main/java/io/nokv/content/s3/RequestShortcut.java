package io.nokv.content.s3;

import io.nokv.base.codec.Bytes;
import io.nokv.content.s3.RequestSigner.Method;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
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
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * A shortcut for range reads and small writes of S3 objects, which saves most of their CPU time. After the SDK has sent one such request to a bucket, this
 * class repeats it with other keys, on connections of its own. It accepts only a plain success; the SDK sends any other request again, and so handles
 * all redirects and errors. The Python module {@code nokv._s3_ranges} does the same for reads. Thread-safe.
 */
final class RequestShortcut implements ExecutionInterceptor, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RequestShortcut.class.getName());
    private static final int OK = 200;
    private static final int PARTIAL_CONTENT = 206;
    /** Larger objects gain little, and a server that rejects one may close the connection before it has read it. */
    private static final int MAX_WRITE_BYTES = 256 << 10;
    private static final Pattern SIGNATURE = Pattern
            .compile("AWS4-HMAC-SHA256 Credential=.*/\\d{8}/([^/]+)/s3/aws4_request,");
    private static final List<String> REPEATED_HEADERS = List.of("user-agent", "x-amz-request-payer");

    /**
     * The parts of a successful request that are the same for every key of its bucket.
     *
     * @param region null if the request had no signature
     * @param skewSeconds the SDK's correction of a wrong clock
     */
    private record Template(HttpConnections connections, String host, String pathPrefix, Map<String, String> headers,
            @Nullable String region, long skewSeconds) {}

    private record Target(String bucket, Method method) {}

    private record Signing(Template template, RequestSigner signer) {}

    private final AwsCredentialsProvider credentials;
    private final TrustManager @Nullable [] trusted;
    private final ProxyConfiguration proxy;
    private final Map<Target, Template> templates = new ConcurrentHashMap<>();
    private final Map<Target, Signing> signers = new ConcurrentHashMap<>();
    /** The targets at which the shortcut has succeeded, and those that rejected its first write, for example because they demand a signed payload. */
    private final Map<Target, Boolean> works = new ConcurrentHashMap<>();
    private final Map<URI, HttpConnections> servers = new HashMap<>();
    private boolean isClosed;

    /** @param trusted null for Java's trust store */
    RequestShortcut(AwsCredentialsProvider credentials, TrustManager @Nullable [] trusted, ProxyConfiguration proxy) {
        this.credentials = credentials;
        this.trusted = trusted;
        this.proxy = proxy;
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        int status = context.httpResponse().statusCode();
        if (context.httpResponse().firstMatchingHeader("Content-Length").isEmpty()) {
            return;
        }
        if (context.request() instanceof GetObjectRequest get && status == PARTIAL_CONTENT) {
            tryToLearn(new Target(get.bucket(), Method.GET), get.key(), context.httpRequest());
        } else if (context.request() instanceof PutObjectRequest put && status == OK
                && context.httpRequest().firstMatchingHeader("Content-MD5").isPresent()) {
            tryToLearn(new Target(put.bucket(), "*".equals(put.ifNoneMatch()) ? Method.PUT_IF_ABSENT : Method.PUT),
                    put.key(), context.httpRequest());
        }
    }

    private void tryToLearn(Target target, String key, SdkHttpRequest sent) {
        try {
            if (!templates.containsKey(target) && works.getOrDefault(target, true)) {
                learn(target, SdkHttpUtils.urlEncodeIgnoreSlashes(key), sent);
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            LOG.log(System.Logger.Level.DEBUG, "the SDK sends all requests of " + target, e);
        }
    }

    private void learn(Target target, String key, SdkHttpRequest sent) throws GeneralSecurityException {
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
                .map(date -> RequestSigner.TIME.parse(date, Instant::from).getEpochSecond() - nowSeconds()).orElse(0L);
        templates.put(target, new Template(connections(server, sent), server.getRawAuthority(),
                path.substring(0, path.length() - key.length()), headers, isSigned ? signature.group(1) : null,
                skewSeconds));
    }

    private boolean usesProxy(URI server) {
        ProxySelector selector = ProxySelector.getDefault();
        return WatchedHttpClient.usesProxy(proxy, server)
                || (selector != null && !selector.select(server).equals(List.of(Proxy.NO_PROXY)));
    }

    private synchronized HttpConnections connections(URI server, SdkHttpRequest sent) throws GeneralSecurityException {
        HttpConnections known = servers.get(server);
        if (known == null) {
            SSLContext tls = sent.protocol().equals("http") ? null : SSLContext.getInstance("TLS");
            if (tls != null) {
                tls.init(null, trusted, null);
            }
            known = new HttpConnections(sent.host(), sent.port(), tls == null ? null : tls.getSocketFactory());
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
        Target target = new Target(bucket, Method.GET);
        Template template = template(target, key);
        if (template == null) {
            return null;
        }
        AwsCredentials keys = credentials.resolveCredentials();
        try {
            String range = offset + "-" + (offset + into.length - 1);
            Map<String, String> headers = template.connections.send(signer(target, template, keys).request(
                    template.pathPrefix + SdkHttpUtils.urlEncodeIgnoreSlashes(key),
                    versionId == null ? "" : "versionId=" + SdkHttpUtils.urlEncode(versionId), "bytes=" + range,
                    Bytes.EMPTY, 0), PARTIAL_CONTENT, into);
            String sentRange = headers.getOrDefault("content-range", "");
            if (!sentRange.startsWith("bytes " + range + "/")) {
                throw new IOException("the service sent the range " + sentRange);
            }
            return GetObjectResponse.builder().contentRange(sentRange).eTag(headers.get("etag"))
                    .versionId(headers.get("x-amz-version-id")).build();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            LOG.log(System.Logger.Level.DEBUG, () -> "the SDK repeats the read of s3://" + bucket + "/" + key, e);
            templates.remove(target, template);
            return null;
        }
    }

    /** Implements {@link S3Clients#tryWrite} and {@link S3Clients#tryCreate}. */
    boolean write(Method method, String bucket, String key, byte[] bytes, int length) {
        Target target = new Target(bucket, method);
        Template template = length > MAX_WRITE_BYTES ? null : template(target, key);
        if (template == null) {
            return false;
        }
        AwsCredentials keys = credentials.resolveCredentials();
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            md5.update(bytes, 0, length);
            Map<String, String> headers = template.connections.send(signer(target, template, keys).request(
                    template.pathPrefix + SdkHttpUtils.urlEncodeIgnoreSlashes(key), "",
                    Base64.getEncoder().encodeToString(md5.digest()), bytes, length), OK, Bytes.EMPTY);
            if (!headers.containsKey("etag")) {
                throw new IOException("the response has no ETag");
            }
            works.put(target, true);
            return true;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            LOG.log(System.Logger.Level.DEBUG, () -> "the SDK repeats the write of s3://" + bucket + "/" + key, e);
            works.putIfAbsent(target, false);
            templates.remove(target, template);
            return false;
        }
    }

    private @Nullable Template template(Target target, String key) {
        // The SDK reports an interrupt.
        return key.isEmpty() || key.startsWith("/") || Thread.currentThread().isInterrupted()
                ? null
                : templates.get(target);
    }

    private RequestSigner signer(Target target, Template template, AwsCredentials keys)
            throws GeneralSecurityException {
        long second = nowSeconds() + template.skewSeconds;
        Signing known = signers.get(target);
        if (known == null || !known.template.equals(template) || !known.signer.isFor(keys, second)) {
            known = new Signing(template,
                    new RequestSigner(target.method, template.host, template.headers, template.region, keys, second));
            signers.put(target, known);
        }
        return known.signer;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        templates.clear();
        servers.values().forEach(HttpConnections::close);
    }
}
