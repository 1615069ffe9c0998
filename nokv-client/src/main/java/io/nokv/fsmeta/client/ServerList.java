package io.nokv.fsmeta.client;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Servers of one database, {@code host[:port],host[:port]...}: a channel to them uses the first that can be reached, and looks again when it
 * has lost that. Immutable.
 */
final class ServerList {
    /** Passes a client's {@link ServerFailover} to the resolver of its channel. */
    static final NameResolver.Args.Key<ServerFailover> FAILOVER = NameResolver.Args.Key.create("nokv-failover");

    private static final String SCHEME = "nokv-servers";

    /** An IPv6 address without brackets has colons, too. */
    private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.*]):\\d+");

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    /** One of them. IPv6 addresses are in brackets. */
    private record Server(String host, int port) {
        String authority() {
            return host + ":" + port;
        }
    }

    private ServerList() {}

    /** @param port of those that name none */
    static NettyChannelBuilder channel(String hosts, int port, ChannelCredentials credentials) {
        return hosts.indexOf(',') < 0 && !WITH_PORT.matcher(hosts).matches()
                ? NettyChannelBuilder.forAddress(hosts, port, credentials)
                : NettyChannelBuilder.forTarget(SCHEME + ":///" + String.join(",",
                        parse(hosts, port).stream().map(Server::authority).toList()), credentials);
    }

    /** Returns the hosts without their ports. */
    static List<String> hosts(String hosts, int port) {
        return hosts.indexOf(',') < 0 && !WITH_PORT.matcher(hosts).matches()
                ? List.of(hosts)
                : parse(hosts, port).stream().map(Server::host).toList();
    }

    /** Returns the addresses for a message, each with one port. */
    static String describe(String hosts, int port) {
        return hosts.indexOf(',') < 0 && !WITH_PORT.matcher(hosts).matches()
                ? hosts + ":" + port
                : String.join(",", parse(hosts, port).stream().map(Server::authority).toList());
    }

    private static List<Server> parse(String hosts, int defaultPort) {
        List<Server> servers = new ArrayList<>();
        for (String place : hosts.split(",", -1)) {
            int colon = place.lastIndexOf(':');
            boolean named = colon > place.indexOf(']');
            String host = (named ? place.substring(0, colon) : place).strip();
            int port = named ? port(place.substring(colon + 1).strip()) : defaultPort;
            if (host.isEmpty() || port < 1 || port > 65_535) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "invalid server address \"" + place + "\" in " + hosts + "; use HOST or HOST:PORT");
            }
            servers.add(new Server(host, port));
        }
        return servers;
    }

    private static int port(String digits) {
        return digits.matches("\\d{1,5}") ? Integer.parseInt(digits) : 0;
    }

    private static final class Provider extends NameResolverProvider {
        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** Of a scheme that nobody else has. */
        @Override
        protected int priority() {
            return 5;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return SCHEME.equals(target.getScheme())
                    ? new Resolver(parse(target.getPath().substring(1), args.getDefaultPort()), args)
                    : null;
        }
    }

    /** Asks for the addresses of all servers, each time that the channel has lost its connection. */
    private static final class Resolver extends NameResolver {
        private final List<Server> servers;
        private final Args args;
        private Listener2 listener;

        Resolver(List<Server> servers, Args args) {
            this.servers = servers;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return servers.get(0).authority();
        }

        @Override
        public void start(Listener2 hears) {
            listener = hears;
            refresh();
        }

        @Override
        public void refresh() {
            args.getOffloadExecutor().execute(() -> {
                StatusOr<List<EquivalentAddressGroup>> found = resolve();
                args.getSynchronizationContext().execute(() -> listener
                        .onResult2(ResolutionResult.newBuilder().setAddressesOrError(found).build()));
            });
        }

        private StatusOr<List<EquivalentAddressGroup>> resolve() {
            List<EquivalentAddressGroup> found = new ArrayList<>();
            UnknownHostException unknown = null;
            for (Server server : servers) {
                try {
                    List<SocketAddress> addresses = new ArrayList<>();
                    for (InetAddress address : InetAddress.getAllByName(server.host)) {
                        addresses.add(new InetSocketAddress(address, server.port));
                    }
                    found.add(new EquivalentAddressGroup(addresses, Attributes.newBuilder()
                            .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, server.authority()).build()));
                } catch (UnknownHostException e) {
                    unknown = e;
                }
            }
            ServerFailover failover = args.getArg(FAILOVER);
            SocketAddress abandoned = failover == null ? null : failover.abandoned();
            for (int i = 0; abandoned != null && i < found.size(); i++) {
                if (found.get(i).getAddresses().contains(abandoned)) {
                    Collections.rotate(found, -(i + 1));
                    break;
                }
            }
            return found.isEmpty()
                    ? StatusOr.fromStatus(
                            Status.UNAVAILABLE.withDescription("cannot resolve any server address: " + unknown))
                    : StatusOr.fromValue(found);
        }

        @Override
        public void shutdown() {}
    }
}
