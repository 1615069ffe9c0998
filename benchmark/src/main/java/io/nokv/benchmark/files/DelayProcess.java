package io.nokv.benchmark.files;

import io.nokv.benchmark.process.DelayedNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A {@link DelayedNetwork} in a process of its own, so that it can run in the network namespace of a client. Each system under test gets one. */
public final class DelayProcess {
    private static final String READY = "forwarding";

    private DelayProcess() {}

    /** Forwards ports until it is killed. The arguments are the round trip, the host to listen on, the target host, and pairs of ports. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (DelayedNetwork network = new DelayedNetwork()) {
            network.setRoundTrip(Duration.parse(arguments[0]));
            for (int i = 3; i < arguments.length; i += 2) {
                network.proxy(new InetSocketAddress(arguments[1], Integer.parseInt(arguments[i])),
                        new InetSocketAddress(arguments[2], Integer.parseInt(arguments[i + 1])));
            }
            System.out.println(READY);
            Thread.currentThread().join();
        }
    }

    /**
     * Starts the process.
     *
     * @param prefix the words of a command that enters its network namespace, if any
     * @param ports pairs of a port to listen on and the port to which it leads
     */
    static ProcessHandle start(Daemons daemons, List<Object> prefix, Duration roundTrip, String host, String targetHost,
            Integer... ports) throws IOException {
        List<Object> words = new ArrayList<>(prefix);
        words.addAll(List.of(Path.of(System.getProperty("java.home"), "bin", "java"), "-XX:+UseSerialGC", "-cp",
                System.getProperty("java.class.path"), DelayProcess.class.getName(), roundTrip, host, targetHost));
        words.addAll(List.of(ports));
        return daemons.start(Daemons.command(words.toArray()), log -> log.contains(READY));
    }
}
