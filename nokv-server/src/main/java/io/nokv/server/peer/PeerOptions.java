package io.nokv.server.peer;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerBuilder;
import io.grpc.ServerCredentials;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.tls.ServerTls;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections between active servers.
 *
 * @param address where this server listens and the others reach it; port 0 chooses a free one
 * @param isOpen whether everybody may do everything while there is no user
 * @param guard adds further checks of callers to the server
 */
public record PeerOptions(InetSocketAddress address, ServerCredentials accepting, ChannelCredentials connecting,
        boolean isOpen, Consumer<ServerBuilder<?>> guard) {
    /** Returns the options of {@code config}. {@code tls} is null for plain text. */
    public static PeerOptions of(NokvConfig config, @Nullable ServerTls tls) {
        return new PeerOptions(config.store().peerAddress(config.listen()),
                tls == null ? InsecureServerCredentials.create() : tls.nodes().accepting(),
                tls == null ? InsecureChannelCredentials.create() : tls.toNodes(), !Exposure.needsUsers(config),
                NodePortGuard.of(config));
    }
}
