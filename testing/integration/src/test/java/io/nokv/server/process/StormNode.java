package io.nokv.server.process;

import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.DirectoryDeployment;
import io.nokv.server.cluster.SteppedClock;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.supervisor.ServerSupervisor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Logger;

/**
 * A node as {@code nokv server --config FILE} runs it, with a wall clock that steps: every line of standard input is how many milliseconds
 * it is ahead from then on. Ends with its input, and so with the test at the latest.
 */
final class StormNode {
    private static final class EverythingOver extends ProxySelector {
        private final List<Proxy> proxies;

        EverythingOver(int port) {
            proxies = List.of(
                    new Proxy(Proxy.Type.HTTP, new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        }

        @Override
        public List<Proxy> select(URI uri) {
            return proxies;
        }

        @Override
        public void connectFailed(URI uri, SocketAddress address, IOException why) {
            // Whoever wanted to connect tries again.
        }
    }

    private StormNode() {}

    /**
     * @param arguments the configuration, by how many milliseconds the clock is ahead at the start, and the port of the proxy over which it
     * reaches the other nodes
     */
    public static void main(String... arguments) throws Exception {
        SteppedClock clock = new SteppedClock();
        clock.step(Long.parseLong(arguments[1]));
        ProxySelector.setDefault(new EverythingOver(Integer.parseInt(arguments[2])));
        NokvConfig config = ConfigFile.find(Path.of(arguments[0]), Path.of(""));
        Logger.getLogger("").addHandler(new ConsoleHandler());
        ServerSupervisor server = DirectoryDeployment.start(Path.of(config.data()), config, clock);
        ClusterNode node = ClusterNode.of(server);
        System.out.println("ready jdbc=" + node.jdbcAddress() + " grpc=" + node.grpcAddress());
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            clock.step(Long.parseLong(line));
        }
        server.close();
        System.exit(0);
    }
}
