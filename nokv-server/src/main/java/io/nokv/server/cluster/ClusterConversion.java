package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of a single server into the first node of a cluster. A running server is asked through a file in its data directory, so only a user
 * who may write there can request it.
 */
public final class ClusterConversion {
    private static final String REQUEST = "nokv.grow";
    private static final System.Logger LOG = System.getLogger(ClusterConversion.class.getName());

    private ClusterConversion() {}

    /** Requests the conversion of the server that has {@code directory} open. Other nodes will reach it at {@code address}, HOST:PORT. Returns at once. */
    public static void request(Path directory, String address) {
        ClusterSection.parse("address", address);
        try {
            Path complete = Files.writeString(directory.resolve(REQUEST + ".tmp"), address);
            Files.move(complete, directory.resolve(REQUEST), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Withdraws the request. Returns false if a server has taken it already. */
    public static boolean withdraw(Path directory) {
        try {
            return Files.deleteIfExists(directory.resolve(REQUEST));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the request in {@code directory} and returns its address, or null if there is none. */
    static @Nullable String takeRequest(Path directory) {
        Path file = directory.resolve(REQUEST);
        try {
            String address = Files.exists(file) ? Files.readString(file).strip() : null;
            Files.deleteIfExists(file);
            return address;
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the file nokv.grow, "
                    + "in which \"nokv cluster begin\" requests the conversion to a cluster; "
                    + "this server remains a single server", e);
            return null;
        }
    }

    /** Returns why a server with this configuration cannot listen for other nodes at {@code address}, or null if it can. */
    public static @Nullable String problem(NokvConfig config, String address) {
        try {
            Exposure.check(config.withCluster(config.cluster().with(address, null)));
            InetSocketAddress own = ClusterSection.parse("address", address);
            new ServerSocket(own.getPort(), 1, InetAddress.getByName(own.getHostString())).close();
            return null;
        } catch (ConfigException | NokvException | IOException e) {
            return "it cannot listen for other nodes at " + address + ": " + e.getMessage();
        }
    }

    /**
     * Makes the database in {@code directory}, which no server has open, that of the first node of a cluster. LOCKED when a server has it open;
     * nothing has changed then.
     */
    public static void convert(Path directory, NokvConfig config, String address) {
        NokvConfig quiet = config.withPorts(null, null, null, 0)
                .withCluster(config.cluster().with(address, null).as(ClusterSection.STORE));
        try (ClusterNode first = ClusterNode.start(directory, quiet)) {
            first.awaitLeadership();
        }
    }
}
