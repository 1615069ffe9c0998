package io.nokv.server.config;

import io.nokv.base.error.NokvException;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Whether others than this machine can connect, and whether that was thought of. */
public final class Exposure {
    private Exposure() {}

    /** INVALID_ARGUMENT when others can connect without TLS and the configuration does not say that they may. */
    public static void check(NokvConfig config) {
        if (config.insecure() || config.tls().isOn()) {
            return;
        }
        String reached = isOpen(config.listen())
                ? config.listen()
                : config.cluster().hosts().stream().filter(Exposure::isOpen).findFirst().orElse(null);
        String peerHost = config.store().peerAddress(config.listen()).getHostString();
        if (reached == null && isOpen(peerHost)) {
            reached = peerHost;
        }
        if (reached != null) {
            throw NokvException.invalid(reached
                    + " accepts connections from other machines, but TLS is not configured; "
                    + "set \"tls.certificate\" and \"tls.key\" in nokv.json, or allow unencrypted connections with "
                    + "--insecure");
        }
    }

    /** Whether nobody may do anything before there is a user: others can connect, and need no certificate. */
    public static boolean needsUsers(NokvConfig config) {
        return isOpen(config.listen()) && !config.insecure() && !config.tls().requireClientCertificate();
    }

    /** Whether others than this machine can connect to a server that listens at {@code host}. */
    public static boolean isOpen(String host) {
        try {
            return !InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            // Listening will fail, and say why.
            return false;
        }
    }
}
