package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.server.config.TlsSection;
import io.nokv.server.tls.CertificateFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file in a data directory with which its server announces itself to the commands on its machine. The file counts only while the server holds a lock on
 * it, so one that a crash has left behind or that was copied is ignored. Each line is {@code NAME=VALUE}.
 */
public final class ServerFile implements AutoCloseable {
    /** The gRPC header with {@link Server#id}. Any other server rejects such a call. */
    public static final String HEADER = "nokv-data-directory";
    static final String NAME = "nokv.server";
    private static final int MAX_BYTES = 16 << 10;
    /** The servers of this process by id. Reading their files would release their locks. Guarded by the class's monitor. */
    private static final Map<String, Server> OWN = new HashMap<>();

    /**
     * A running server.
     *
     * @param authority the file with the certificates that verify the server, or an empty string without TLS
     */
    public record Server(String id, String host, int port, String authority) {}

    private final Path file;
    private final FileChannel locked;
    private final Server server;

    private ServerFile(Path file, FileChannel locked, Server server) {
        this.file = file;
        this.locked = locked;
        this.server = server;
    }

    /** Returns an id that survives restarts and differs between copies, or an empty string if the directory is not accessible. */
    public static String idOf(Path directory) {
        try {
            return UUID.nameUUIDFromBytes(Relocation.locationOf(directory).getBytes(UTF_8)).toString();
        } catch (IOException _) {
            return "";
        }
    }

    /** Announces a server until the result is closed. Returns null if it cannot, because a server must start on a full disk. */
    public static synchronized @Nullable ServerFile publish(Path directory, String host, int port, TlsSection tls) {
        String trusted = CertificateFiles.trustedFile(tls);
        Server server = new Server(idOf(directory), host, port,
                tls.isOn() ? Path.of(trusted).toAbsolutePath().toString() : "");
        if (server.id().isEmpty()) {
            return null;
        }
        Path unfinished = directory.resolve(NAME + ".tmp");
        try {
            Files.writeString(unfinished, "id=" + server.id() + "\nhost=" + host + "\nport=" + port + "\nauthority="
                    + server.authority() + "\n");
            FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
            try {
                var _ = channel.tryLock();
                Files.move(unfinished, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
            OWN.put(server.id(), server);
            return new ServerFile(directory.resolve(NAME), channel, server);
        } catch (IOException e) {
            System.getLogger(ServerFile.class.getName()).log(System.Logger.Level.WARNING,
                    "cannot write " + directory.resolve(NAME) + ", so commands need --url to find this server: " + e);
            return null;
        }
    }

    /** Returns the server that has the directory open, or null. */
    public static synchronized @Nullable Server find(Path directory) {
        Path file = directory.resolve(NAME);
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return null;
        }
        Server own = OWN.get(idOf(directory));
        if (own != null) {
            return own;
        }
        try (FileChannel channel = FileChannel.open(file)) {
            if (channel.tryLock(0, Long.MAX_VALUE, true) != null) {
                return null;
            }
            Matcher fields = Pattern.compile("id=(.+)\nhost=(.+)\nport=(\\d{1,5})\nauthority=(.*)\n")
                    .matcher(new String(Channels.newInputStream(channel).readNBytes(MAX_BYTES), UTF_8));
            if (!fields.lookingAt()) {
                throw new NokvException(FailureCode.CORRUPTION, file + " is damaged; restart the server, or use --url");
            }
            return new Server(fields.group(1), fields.group(2), Integer.parseInt(fields.group(3)), fields.group(4));
        } catch (NoSuchFileException _) {
            return null;
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot read " + file + ": " + e, e);
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (ServerFile.class) {
            try (locked) {
                if (OWN.remove(server.id(), server)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
