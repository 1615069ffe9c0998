package io.nokv.server.doctor;

import io.nokv.base.error.NokvException;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What clients need: ports that are free, and certificates that hold. */
final class NetworkCheck {
    private static final Duration SOON = Duration.ofDays(21);

    private NetworkCheck() {}

    /** @param runs whether a server has the database open, and with it the ports */
    static List<Finding> check(NokvConfig config, boolean runs) {
        List<Finding> found = new ArrayList<>();
        try {
            Exposure.check(config);
        } catch (NokvException e) {
            found.add(Finding.problem("network", e.getMessage(), "see \"TLS\" in the manual"));
        }
        if (!runs) {
            found.addAll(ports(config));
        }
        if (config.tls().isOn()) {
            found.add(certificate(config.tls(), Instant.now()));
        }
        return found;
    }

    private static List<Finding> ports(NokvConfig config) {
        Map<String, Integer> ports = new LinkedHashMap<>();
        ports.put("jdbc.port", config.jdbc().port());
        if (config.postgres().port() != null) {
            ports.put("postgres.port", config.postgres().port());
        }
        ports.put("grpc.port", config.grpc().port());
        ports.put("http.port", config.http().port());
        String own = config.cluster().address() != null
                ? config.cluster().address()
                : config.cluster().members().get(config.cluster().node());
        if (own != null) {
            ports.put("cluster.address", ClusterSection.parse("cluster.address", own).getPort());
        }
        List<Finding> taken = new ArrayList<>();
        ports.forEach((field, port) -> {
            String why = port == 0 ? null : reasonTaken(config.listen(), port);
            if (why != null) {
                taken.add(Finding.problem("ports", "cannot listen on " + config.listen() + ":" + port + ": " + why,
                        "stop the process that uses the port (ss -ltnp), or change \"" + field + "\""));
            }
        });
        return taken.isEmpty()
                ? List.of(Finding.ok("ports", "free: " + String.join(", ",
                        ports.values().stream().map(port -> port == 0 ? "any" : port.toString()).toList())))
                : taken;
    }

    /** Null when {@code port} is free. Listens for a moment and connects to nothing. */
    private static String reasonTaken(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
            return null;
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    static Finding certificate(TlsSection tls, Instant now) {
        try {
            Instant end = ServerTls.validUntil(tls);
            if (end.isBefore(now)) {
                return Finding.problem("certificate", tls.certificate() + " expired on " + end,
                        "renew it; no restart is needed");
            }
            return end.isBefore(now.plus(SOON))
                    ? Finding.warning("certificate", tls.certificate() + " expires on " + end,
                            "renew it; no restart is needed")
                    : Finding.ok("certificate", tls.certificate() + " is valid until " + end);
        } catch (NokvException e) {
            return Finding.problem("certificate", e.getMessage(), "specify a matching certificate and key");
        }
    }
}
