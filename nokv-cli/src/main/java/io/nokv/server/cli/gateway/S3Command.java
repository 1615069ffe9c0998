package io.nokv.server.cli.gateway;

import io.nokv.gateway.s3.KeyFile;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.gateway.s3.UserKeys;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.TlsSection;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.Backend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nokv s3}. */
@Command(name = "s3", sortOptions = false, description = {"Serves a mount to S3 clients.",
        "Buckets are the directories in the mount's root. Each request has the privileges of the user "
                + "whose access key has signed it."}, footer = {"",
                        "Example: nokv s3 --key-file s3.key --user gateway --password-file gateway.txt"})
public final class S3Command extends GatewayCommand {
    @Option(names = "--key-file", paramLabel = "FILE", description = "The file from which the secrets of the access keys derive.")
    private @Nullable Path keyFile;

    @Option(names = "--anonymous", description = "Accepts unsigned requests instead, with the privileges of the gateway's own user.")
    private boolean anonymous;

    @Option(names = "--listen", paramLabel = "ADDRESS", description = "The address to listen on. Default: 127.0.0.1.")
    private String listen = "127.0.0.1";

    @Option(names = "--port", paramLabel = "PORT", description = "The port to listen on, or 0 for any free port. Default: 9000.")
    private int port = 9000;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "The certificate chain for HTTPS, in PEM format. It is reloaded when it changes.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of that certificate.")
    private @Nullable Path key;

    @Option(names = "--insecure", description = "Allows connections from other machines without TLS or without access keys.")
    private boolean insecure;

    private @Nullable KeyFile keys;

    S3Command(Terminal terminal) {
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
        keys = keyFile == null ? null : KeyFile.read(keyFile);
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
                    + new HostPort(listen, server.port()), stopped::countDown);
            stopped.await();
        }
    }

    private S3Server listen(Backend backend, @Nullable ServerTls tls, @Nullable UserKeys users) throws IOException {
        try {
            return S3Server.start(backend.server(), backend.mount(), backend.contents(),
                    new S3ServerOptions(new InetSocketAddress(listen, port),
                            tls == null ? null : tls.operators().context(), users, anonymous && !insecure));
        } catch (IOException e) {
            throw new IOException("cannot listen on " + new HostPort(listen, port) + ": " + e.getMessage(), e);
        }
    }
}
