package io.nokv.server.cli.support;

import java.net.URI;
import java.net.URISyntaxException;

/** The address of a server. */
public record HostPort(String host, int port) {
    /** "host:port" or "[v6]:port"; CommandFailure with {@link ExitCode#USAGE} otherwise. */
    public static HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        try {
            int port = Integer.parseInt(text.substring(colon + 1));
            String host = colon < 0 ? "" : text.substring(0, colon);
            if (host.startsWith("[") && host.endsWith("]")) {
                host = host.substring(1, host.length() - 1);
            }
            if (!host.isEmpty() && port > 0 && port <= 65_535) {
                new URI(null, null, host, port, null, null, null); // refuses what cannot be a host, as gRPC would
                return new HostPort(host, port);
            }
        } catch (NumberFormatException | URISyntaxException e) {
            throw new CommandFailure(ExitCode.USAGE, "invalid address " + text + "; use HOST:PORT");
        }
        throw new CommandFailure(ExitCode.USAGE, "invalid address " + text + "; use HOST:PORT");
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
