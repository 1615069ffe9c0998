package io.nokv.hadoop;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.postgresql.ssl.WrappedFactory;

/** The TLS sockets of the PostgreSQL driver. It reads the TLS files with gRPC's library, so that both protocols accept the same files. */
public final class TlsSockets extends WrappedFactory {
    private static final String CA = "nokv.ca";
    private static final String CERTIFICATE = "nokv.certificate";
    private static final String KEY = "nokv.key";

    /** The driver calls this constructor with the properties of a connection. */
    public TlsSockets(Properties properties) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (!properties.getProperty(CA).isEmpty()) {
            builder.trustManager(new File(properties.getProperty(CA)));
        }
        if (!properties.getProperty(CERTIFICATE).isEmpty()) {
            builder.keyManager(new File(properties.getProperty(CERTIFICATE)), new File(properties.getProperty(KEY)));
        }
        factory = ((JdkSslContext) builder.build()).context().getSocketFactory();
    }

    /** Makes a connection use this class. The driver still verifies the server's name. */
    static void configure(Properties properties, ConnectionSettings.Tls tls) throws IOException {
        properties.putAll(Map.of("sslfactory", TlsSockets.class.getName(), CA, tls.caFile(), CERTIFICATE,
                tls.certificateFile(), KEY, tls.keyFile()));
        for (String file : List.of(tls.caFile(), tls.certificateFile(), tls.keyFile())) {
            if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
                throw new IOException(file);
            }
        }
    }
}
