package io.nokv.sql.avatica;

import io.nokv.base.vfs.Vfs;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashSet;

/**
 * The connections in a transaction that began with the statement BEGIN. Avatica's client does not know of such a transaction:
 * when it opens a connection again in the middle of one, it says that it is in autocommit mode. So the server remembers, in an
 * empty file for each, also beyond a crash. Other servers rely on the {@link TransactionCookie}. Thread-safe.
 */
public final class BegunTransactions {
    private static final String DIRECTORY = "sql-transactions";
    /** The oldest are forgotten: those of clients that never came back. */
    private static final int MOST = 4_096;

    private final Vfs files;
    private final LinkedHashSet<String> names = new LinkedHashSet<>();

    private BegunTransactions(Vfs files) {
        this.files = files;
    }

    /** For sessions that end with this process. */
    static BegunTransactions inMemory() {
        return new BegunTransactions(null);
    }

    /** With what an earlier process left in {@code files}. */
    public static BegunTransactions in(Vfs files) {
        BegunTransactions begun = new BegunTransactions(files);
        if (files.exists(DIRECTORY)) {
            begun.names.addAll(files.list(DIRECTORY));
        }
        return begun;
    }

    synchronized boolean contains(String connectionId) {
        return !names.isEmpty() && names.contains(name(connectionId));
    }

    /** Durable when it returns. */
    synchronized void add(String connectionId) {
        String name = name(connectionId);
        if (names.contains(name)) {
            return;
        }
        if (files != null) {
            files.makeDirectories(DIRECTORY);
            files.open(DIRECTORY + "/" + name, Vfs.Mode.CREATE_OR_TRUNCATE).close();
            files.syncDir(DIRECTORY);
        }
        names.add(name);
        if (names.size() > MOST) {
            drop(names.getFirst());
        }
    }

    /** One that comes back after a power cut makes a client begin its transaction anew, no more. */
    synchronized void remove(String connectionId) {
        String name = name(connectionId);
        if (names.contains(name)) {
            drop(name);
        }
    }

    private void drop(String name) {
        names.remove(name);
        if (files != null && files.exists(DIRECTORY + "/" + name)) {
            files.delete(DIRECTORY + "/" + name);
        }
    }

    /** Clients choose their ids: whatever they have must not be a path. */
    static String name(String connectionId) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256")
                    .digest(connectionId.getBytes(StandardCharsets.UTF_8)), 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
