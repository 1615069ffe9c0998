package io.nokv.gateway.s3;

import io.nokv.base.login.FailedLogins;
import io.nokv.base.net.Watchdog;
import io.nokv.content.BudgetExhaustedException;
import io.nokv.content.MissingBytesException;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3RequestException;
import io.nokv.content.store.StoreFullException;
import io.nokv.fsmeta.api.Identifiers;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.gateway.GatewayMetric;
import io.nokv.gateway.ServedSnapshot;
import io.nokv.gateway.http.Exchange;
import io.nokv.gateway.http.HttpListener;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** S3's REST API over a mount: buckets are the directories in its root, and objects are the files below them. Thread-safe. */
public final class S3Server implements AutoCloseable {
    private static final Logger LOG = System.getLogger(S3Server.class.getName());
    private static final Duration UPLOAD_LIFETIME = Duration.ofDays(7);
    /** The values of the Host header that no DNS server controls. */
    private static final Pattern LITERAL_HOST = Pattern.compile("(localhost|[\\d.]+|\\[[\\p{XDigit}:.]+])(:\\d+)?");
    private static final Pattern KEY_IN_HEADER = Pattern.compile("Credential=([^/,]*)/");
    private static final Pattern KEY_IN_QUERY = Pattern.compile("^([^/]*)/");

    /** The objects with the privileges of the gateway's own user. */
    private final Objects gateway;
    private final Set<String> readPrefixes = ConcurrentHashMap.newKeySet();
    private final S3ServerOptions options;
    /** Null if requests need no signature. */
    private final SignatureV4 signatures;
    private final FailedLogins failedLogins = new FailedLogins("S3", System::nanoTime);
    private final LongAdder inFlight = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final HttpListener server;

    private S3Server(Objects gateway, S3ServerOptions options) throws IOException {
        this.gateway = gateway;
        this.options = options;
        signatures = options.keys() == null ? null : new SignatureV4(options.keys(), Clock.systemUTC());
        options.metrics().observe(GatewayMetric.S3_REQUESTS_IN_FLIGHT,
                inFlight::sum);
        options.metrics().observe(GatewayMetric.S3_RECEIVED_BYTES,
                receivedBytes::sum);
        options.metrics().observe(GatewayMetric.S3_SENT_BYTES, sentBytes::sum);
        server = new HttpListener(options.address(), options.tls(), Duration.ofMillis(Watchdog.timeoutMillis() / 2));
    }

    /**
     * Starts serving. The caller closes {@code contents} after the server.
     *
     * @param namespace the gateway's own client, which stores the parts of multipart uploads
     */
    public static S3Server start(Namespace namespace, String mount, MountContents contents, S3ServerOptions options)
            throws IOException {
        return start(namespace, mount, contents, options, Map.of());
    }

    /**
     * Starts serving the mount, and snapshots of it as further, read-only buckets.
     *
     * @param snapshots by bucket name
     * @throws IllegalArgumentException if a name is not valid in S3, or is the name of a directory in the mount's root
     */
    public static S3Server start(Namespace namespace, String mount, MountContents contents, S3ServerOptions options,
            Map<String, ServedSnapshot> snapshots) throws IOException {
        Map<String, SnapshotBucket> buckets = new HashMap<>();
        snapshots.forEach((name, snapshot) -> {
            requireFreeName(new Objects(namespace, mount, contents, Map.of(), null), name);
            buckets.put(name, new SnapshotBucket(snapshot, namespace));
        });
        Objects gateway = new Objects(namespace, mount, contents, Map.copyOf(buckets), null);
        if (options.keys() == null) {
            gateway.detectConfinement();
        }
        S3Server started = new S3Server(gateway, options);
        contents.repeat("remove abandoned multipart uploads", Duration.ofHours(1),
                () -> new Uploads(gateway, gateway, "").expire(uploadExpiry(namespace)));
        started.server.start(started::handle);
        return started;
    }

    /** Returns the time before which an upload's last part makes it abandoned. */
    static Instant uploadExpiry(Namespace namespace) {
        return agreedTime(namespace).minus(UPLOAD_LIFETIME);
    }

    private static void requireFreeName(Objects directories, String bucket) {
        try {
            BucketCalls.requireValidName(bucket);
        } catch (S3Exception e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (directories.findBucket(bucket, 0) != 0) {
            throw new IllegalArgumentException(
                    "the directory /" + bucket + " is already a bucket; give the snapshot another bucket name");
        }
    }

    public int port() {
        return server.port();
    }

    /** Stops accepting requests, ends the streams of events, and waits for the other requests in flight. */
    public void drain() {
        server.drain();
    }

    @Override
    public void close() {
        server.close();
    }

    // ---- requests -----------------------------------------------------------------------------------------------

    private void handle(Exchange exchange) throws IOException {
        long start = System.nanoTime();
        Answer answer = new Answer(exchange, sentBytes);
        String operation = "UNKNOWN";
        boolean isAborted = false;
        inFlight.increment();
        try {
            Request request;
            SignatureV4.Chain chain;
            try {
                request = Request.of(exchange);
                if (options.rejectsBrowsers()) {
                    rejectBrowser(request);
                }
                chain = signatures == null ? null : authenticate(request, exchange);
            } catch (S3Exception e) {
                answer.refuse(e);
                return;
            }
            try {
                Request whole = request.withHeadersFromQuery();
                S3Call call = S3Call.of(whole);
                operation = call == S3Call.GET_OBJECT && whole.method().equals("HEAD") ? "HEAD_OBJECT" : call.name();
                exchange.reserve(call.bufferBytes());
                PayloadBody body = PayloadBody.of(whole, chain);
                answer(chain, call, answer, whole, body);
                receivedBytes.add(body.length());
            } catch (IOException | RuntimeException e) {
                if (exchange.hasResponded()) {
                    logStoreFailure(request, e);
                    throw e; // The server closes the connection, so the client notices that the body is incomplete.
                }
                exchange.discardBody();
                S3Exception error = exchange.hasBrokenBody()
                        ? S3Error.INCOMPLETE_BODY.because(e.getMessage())
                        : translate(request, e);
                if (error.error() == S3Error.INVALID_ACCESS_KEY_ID) {
                    logFailedLogin(request, exchange, error);
                }
                answer.refuse(error);
            }
        } catch (IOException | RuntimeException e) {
            isAborted = true;
            throw e;
        } finally {
            inFlight.decrement();
            options.metrics().request(operation, isAborted ? "Aborted" : answer.outcome(), System.nanoTime() - start);
        }
    }

    private SignatureV4.Chain authenticate(Request request, Exchange exchange) {
        try {
            return signatures.check(request);
        } catch (S3Exception e) {
            logFailedLogin(request, exchange, e);
            throw e;
        }
    }

    private void logFailedLogin(Request request, Exchange exchange, S3Exception error) {
        String header = request.header("authorization");
        String credential = header != null ? header : request.query().get("X-Amz-Credential");
        if (credential != null) {
            Matcher key = (header != null ? KEY_IN_HEADER : KEY_IN_QUERY).matcher(credential);
            // The message for a wrong signature quotes the request, whose headers can be secret.
            failedLogins.log(FailedLogins.addressOf(exchange.client()), key.find() ? key.group(1) : "",
                    error.error() == S3Error.SIGNATURE_DOES_NOT_MATCH
                            ? "the signature is wrong"
                            : String.valueOf(error.getMessage()));
        }
    }

    private static void rejectBrowser(Request request) {
        String host = request.header("host");
        if (request.header("origin") != null || host != null && !LITERAL_HOST.matcher(host).matches()) {
            throw S3Error.ACCESS_DENIED
                    .because("without access keys, requests must name localhost or an IP address, and have no Origin");
        }
    }

    /** Returns the objects with the privileges of a request. The chain is null for an unsigned one. */
    private Objects objectsOf(SignatureV4.Chain chain) {
        Namespace user = chain == null ? null : options.keys().namespace(chain.accessKey());
        return user == null
                ? gateway
                : new Objects(user, gateway.mount,
                        gateway.contents.using(user), gateway.snapshots,
                        new ReadPrefixes(readPrefixes, chain.accessKey()));
    }

    /** Returns the error for the client, which must not learn paths or addresses of the blob store. */
    private static S3Exception translate(Request request, Exception failure) {
        S3Exception error = switch (failure) {
            case S3Exception e -> e;
            case NamespaceException e -> Objects.translate(e, S3Error.INTERNAL_ERROR);
            case MissingBytesException e -> S3Error.INVALID_OBJECT_STATE.because(switch (e.kind()) {
                case MISSING -> "the bytes of the object are missing";
                case DAMAGED -> "the bytes of the object are damaged";
                case CHANGED -> "the object has changed at its location";
                case FORBIDDEN -> "the mount does not allow the location of the object";
            } + "; the gateway's log has the details");
            case BudgetExhaustedException e -> S3Error.SLOW_DOWN.because(e.getMessage());
            case StoreFullException _ -> S3Error.INSUFFICIENT_STORAGE
                    .because("the blob store is full; an administrator can " + StoreFullException.REMEDY);
            case S3RequestException e when e.isTemporary() ->
                S3Error.SLOW_DOWN.because("the blob store is unavailable; the gateway's log has the details");
            default -> S3Error.INTERNAL_ERROR.because("the request has failed; the gateway's log has the details");
        };
        logStoreFailure(request, failure);
        if (error.error() == S3Error.INTERNAL_ERROR) {
            LOG.log(Level.WARNING, request.method() + " " + Uris.encode(request.path(), true) + " failed", failure);
        }
        return error;
    }

    private static void logStoreFailure(Request request, Exception failure) {
        if (failure instanceof MissingBytesException || failure instanceof StoreFullException
                || (failure instanceof S3RequestException e && e.isTemporary())) {
            LOG.log(Level.WARNING, Uris.encode(request.path(), true) + ": " + failure.getMessage());
        }
    }

    private void answer(SignatureV4.Chain chain, S3Call call, Answer answer, Request request, PayloadBody body)
            throws IOException {
        Objects objects = objectsOf(chain);
        if (objects.snapshots.containsKey(request.bucket()) && !call.readsSnapshots()) {
            throw S3Error.ACCESS_DENIED.because("bucket " + request.bucket() + " is a snapshot, which is read-only");
        }
        Uploads uploads = new Uploads(gateway, objects, chain == null ? "" : chain.secret());
        BucketCalls bucketCalls = new BucketCalls(objects);
        ObjectCalls objectCalls = new ObjectCalls(objects, uploads, options.copySourcePlusIsSpace());
        if (!call.hasBody() && body.read() >= 0) {
            body.transferTo(OutputStream.nullOutputStream()); // Verifies the checksums.
        }
        switch (call) {
            case LIST_BUCKETS -> answer.xml(bucketCalls.list(request, gateway));
            case CREATE_BUCKET -> bucketCalls.create(answer, request, body);
            case DELETE_BUCKET -> bucketCalls.delete(answer, request);
            case HEAD_BUCKET -> {
                objects.bucket(request.bucket(), 0);
                answer.empty(200);
            }
            case GET_BUCKET_LOCATION -> answer.xml(bucketCalls.emptyConfiguration(request, "LocationConstraint"));
            case GET_BUCKET_VERSIONING ->
                answer.xml(bucketCalls.emptyConfiguration(request, "VersioningConfiguration"));
            case GET_EVENTS -> new Events(objects, request).stream(answer);
            case LIST_OBJECTS, LIST_OBJECTS_V2 -> answer.xml(new Listing(objects, request).answer());
            case LIST_OBJECT_VERSIONS -> answer.xml(Versions.list(objects, request));
            case DELETE_OBJECTS ->
                answer.xml(new Deletions(objects, request.bucket()).deleteAll(XmlElement.parse(body, answer)));
            case GET_OBJECT -> Download.answer(answer, request, objects);
            case GET_OBJECT_TAGGING -> answer.xml(Tags.get(objects, request));
            case PUT_OBJECT_TAGGING -> {
                Tags.replace(objects, request, Tags.of(XmlElement.parse(body, answer)));
                answer.empty(200);
            }
            case DELETE_OBJECT_TAGGING -> {
                Tags.replace(objects, request, Map.of());
                answer.empty(204);
            }
            case RENAME_OBJECT -> {
                new Rename(objects, request).run(gateway);
                answer.empty(200);
            }
            case PUT_OBJECT -> objectCalls.put(answer, request, body);
            case COPY_OBJECT -> objectCalls.copy(answer, request);
            case DELETE_OBJECT -> objectCalls.delete(answer, request);
            case CREATE_MULTIPART_UPLOAD -> answer.xml(objectCalls.beginUpload(answer, request));
            case UPLOAD_PART -> objectCalls.putPart(answer, request, body);
            case UPLOAD_PART_COPY -> objectCalls.copyPart(answer, request);
            case LIST_MULTIPART_UPLOADS -> answer.xml(new UploadListing(gateway, objects, request).answer());
            case LIST_PARTS -> answer.xml(uploads.list(request));
            case COMPLETE_MULTIPART_UPLOAD ->
                answer.xml(objectCalls.completeUpload(request, XmlElement.parse(body, answer)));
            case ABORT_MULTIPART_UPLOAD -> {
                uploads.abort(request);
                answer.empty(204);
            }
        }
    }

    /** Returns the earlier of this machine's time and the database's, so that one wrong clock removes no upload. */
    private static Instant agreedTime(Namespace namespace) {
        return Instant.ofEpochMilli(
                Math.min(System.currentTimeMillis(), namespace.readVersion() >>> Identifiers.VERSION_LOGICAL_BITS));
    }
}
