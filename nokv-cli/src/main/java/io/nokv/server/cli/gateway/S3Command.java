package io.nokv.server.cli.gateway;

import io.nokv.gateway.ServedSnapshot;
import io.nokv.gateway.s3.KeyFile;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.gateway.s3.UserKeys;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.TlsSection;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.Backend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nokv s3}. */
@Command(name = "s3", sortOptions = false, description = {"Serves a mount to S3 clients.",
        "Buckets are the directories in the mount's root. Each request has the privileges of the user "
                + "whose access key has signed it."}, footer = {"",
                        "Example: nokv s3 --key-file s3.key --user gateway --password-file gateway.txt"})
public final class S3Command extends GatewayCommand {
    /** A path may contain an @, so the snapshot follows the last one. */
    private static final Pattern SNAPSHOT_BUCKET = Pattern.compile("([^=]+)=(/.*)@([^@]+)", Pattern.DOTALL);

    @Option(names = "--key-file", paramLabel = "FILE", description = "The file from which the secrets of the access keys derive. It has 32 to 4,096 random bytes, and must not be "
            + "accessible to all users.")
    private @Nullable Path keyFile;

    @Option(names = "--anonymous", description = "Accepts unsigned requests instead of access keys, with the privileges of the gateway's own user.")
    private boolean anonymous;

    @Option(names = "--snapshot", paramLabel = "BUCKET=PATH@SNAPSHOT", description = "Also serves the directory PATH, as it is in the snapshot "
            + "with this label or version, as a read-only bucket. Can be repeated.")
    private List<String> snapshots = new ArrayList<>();

    @Option(names = "--listen", paramLabel = "ADDRESS", description = "The address to listen on. Default: 127.0.0.1.")
    private String listen = "127.0.0.1";

    @Option(names = "--port", paramLabel = "PORT", description = "The port to listen on, or 0 for any free port. Default: 9000.")
    private int port = 9000;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "The certificate chain for HTTPS, in PEM format. It is reloaded when it changes.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of that certificate. It is in PEM format, and is reloaded too.")
    private @Nullable Path key;

    @Option(names = "--insecure", description = "Allows connections from other machines without TLS or without access keys. With --anonymous, it also allows "
            + "requests from web pages.")
    private boolean insecure;

    @Option(names = "--copy-source-plus-as-space", description = "Decodes + in the source of a copy as a space, which s5cmd needs. "
            + "By default it is a plus sign.")
    private boolean copySourcePlusIsSpace;

    private @Nullable KeyFile keys;

    public S3Command(Terminal terminal) {
        super(terminal);
    }

    @Override
    void validate() throws IOException {
        if (anonymous == (keyFile != null)) {
            throw new IOException("specify either --key-file FILE, or --anonymous to accept unsigned requests");
        }
        if ((certificate == null) != (key == null)) {
            throw new IOException("specify --tls-cert and --tls-key together");
        }
        if (port < 0 || port > 65_535) {
            throw new IOException("--port must be between 0 and 65535, not " + port);
        }
        if (!insecure && (anonymous || certificate == null) && !InetAddress.getByName(listen).isLoopbackAddress()) {
            throw new IOException("listening on " + listen
                    + " requires --key-file, --tls-cert and --tls-key; use --insecure to listen without them");
        }
        Set<String> names = new HashSet<>();
        for (String bucket : snapshots) {
            if (!names.add(parseBucket(bucket).group(1))) {
                throw new IOException("--snapshot " + bucket + " repeats a bucket name; give each snapshot its own");
            }
        }
        keys = keyFile == null ? null : KeyFile.read(keyFile);
    }

    private static Matcher parseBucket(String text) throws IOException {
        Matcher bucket = SNAPSHOT_BUCKET.matcher(text);
        if (!bucket.matches()) {
            throw new IOException("--snapshot must be BUCKET=PATH@SNAPSHOT, such as train-v1=/train@v1, not " + text);
        }
        return bucket;
    }

    @Override
    void serve(Backend backend) throws IOException, InterruptedException {
        try (ServerTls tls = certificate == null
                ? null
                : ServerTls.open(new TlsSection(certificate.toString(), String.valueOf(key), null, null), List::of);
                UserKeys users = keys == null ? null : new UserKeys(keys, backend.options());
                S3Server server = listen(backend, tls, users)) {
            CountDownLatch stopped = new CountDownLatch(1);
            ready("serving mount " + backend.mount() + " at " + (tls == null ? "http://" : "https://")
                    + new HostPort(listen, server.port()), () -> {
                        server.drain();
                        stopped.countDown();
                    });
            stopped.await();
        }
    }

    private S3Server listen(Backend backend, @Nullable ServerTls tls, @Nullable UserKeys users) throws IOException {
        Map<String, ServedSnapshot> buckets = new HashMap<>();
        for (String text : snapshots) {
            Matcher bucket = parseBucket(text);
            buckets.put(bucket.group(1), backend.snapshot(bucket.group(2), bucket.group(3)));
        }
        try {
            return S3Server.start(backend.server(), backend.mount(), backend.contents(),
                    new S3ServerOptions(new InetSocketAddress(listen, port),
                            tls == null ? null : tls.operators().context(), users, anonymous && !insecure,
                            copySourcePlusIsSpace, backend.metrics()),
                    buckets);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new IOException("cannot listen on " + new HostPort(listen, port) + ": " + e.getMessage(), e);
        }
    }
}
