package io.nokv.server.cli.support;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.fsmeta.v1.DiscoveryGrpc;
import io.nokv.proto.fsmeta.v1.GetPortsRequest;
import io.nokv.proto.fsmeta.v1.ServerPorts;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The request for the other ports of the servers in a URL. It sends no login, and the hosts stay those of the URL. */
public final class PortDiscovery {
    private static final long TIMEOUT_SECONDS = 30;
    /** After the first response, a frozen server delays the command by this time at most. */
    private static final long GRACE_MILLIS = 300;

    /** A port that a server announces. */
    public enum Port {
        JDBC, HTTP, CLUSTER;

        /** Returns the parameter of the URL that overrides the port. */
        String parameter() {
            return name().toLowerCase(Locale.ROOT) + "Port";
        }
    }

    private PortDiscovery() {}

    /** Returns the addresses of a port on the servers that respond, in the order of the URL. Fails if there is none. */
    public static List<HostPort> find(Servers servers, Port port) {
        String overridden = servers.parameters().get(port.parameter());
        if (overridden != null) {
            return servers.addresses().stream().map(at -> new HostPort(at.host(), Integer.parseInt(overridden)))
                    .toList();
        }
        ChannelCredentials credentials = servers.channel();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            ExecutorCompletionService<HostPort> finished = new ExecutorCompletionService<>(threads);
            List<Future<HostPort>> requests = servers.addresses().stream()
                    .map(at -> finished.submit(() -> request(at, credentials, port))).toList();
            boolean hasResponse = false;
            for (int left = requests.size(); left > 0; left--) {
                Future<HostPort> next = hasResponse
                        ? finished.poll(GRACE_MILLIS, TimeUnit.MILLISECONDS)
                        : finished.take();
                if (next == null) {
                    break;
                }
                hasResponse |= next.state() == Future.State.SUCCESS;
            }
            if (!hasResponse) {
                Throwable failure = requests.getLast().exceptionNow();
                throw failure instanceof CommandFailure known
                        ? known
                        : Unreachable.failure(servers.addresses().getLast(), failure, Servers.USUAL_PORT);
            }
            return requests.stream().filter(request -> request.state() == Future.State.SUCCESS).map(Future::resultNow)
                    .toList();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.UNAVAILABLE, "interrupted while connecting to " + servers);
        } finally {
            threads.shutdownNow();
        }
    }

    private static HostPort request(HostPort at, ChannelCredentials credentials, Port port) {
        String remedy = "; add the parameter " + port.parameter() + "=PORT to the URL";
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(at.host(), at.port(), credentials).build();
        try {
            ServerPorts ports = DiscoveryGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .getPorts(GetPortsRequest.getDefaultInstance());
            int number = switch (port) {
                case JDBC -> ports.getJdbc();
                case HTTP -> ports.getHttp();
                case CLUSTER -> ports.getCluster();
            };
            if (number == 0) {
                throw new CommandFailure(ExitCode.FAILED, "the server at " + at
                        + (port == Port.CLUSTER ? " is not a node of a cluster" : " has no " + port + " port"));
            }
            if (ports.getGrpc() != at.port()) {
                // On the proxy's host, the announced number may belong to another database.
                throw new CommandFailure(ExitCode.USAGE,
                        "the server at " + at + " is behind a proxy that changes its ports" + remedy);
            }
            return new HostPort(at.host(), number);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                throw new CommandFailure(ExitCode.USAGE,
                        "the server at " + at + " does not announce its ports" + remedy);
            }
            throw e;
        } finally {
            channel.shutdownNow();
        }
    }
}
