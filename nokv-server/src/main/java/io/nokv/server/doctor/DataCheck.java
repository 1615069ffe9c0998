package io.nokv.server.doctor;

import io.nokv.base.error.NokvException;
import io.nokv.server.database.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The data directory: whose it is, what it holds, and the disk below. */
final class DataCheck {
    private DataCheck() {}

    /** @param storesRows false if the rows are in PostgreSQL, so that the directory may contain other files */
    static List<Finding> check(Path directory, boolean storesRows) {
        List<Finding> found = new ArrayList<>();
        Path existing = directory;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (existing == null || !Files.isDirectory(existing) || !Files.isWritable(existing)) {
            found.add(Finding.problem("data",
                    "the current user cannot write to " + existing + ", where " + directory + " is"
                            + (existing != null && existing.equals(directory) ? " located" : " to be created"),
                    "run this command as the server's user, or make that user the owner of the directory (chown)"));
            return found;
        }
        found.add(existing.equals(directory)
                ? content(directory, storesRows)
                : Finding.ok("data", directory + " does not exist yet and can be created"));
        if (found.getFirst().severity() == Finding.Severity.OK) {
            found.addAll(DiskCheck.check(existing, true));
        }
        return found;
    }

    private static Finding content(Path directory, boolean storesRows) {
        try {
            DataDirectory.prepare(directory);
        } catch (NokvException e) {
            return Finding.problem("data", e.getMessage(), "specify another directory, or fix this one");
        }
        String unknown = DataDirectory.unknownLayout(directory);
        if (unknown != null) {
            return Finding.problem("data", directory + " was written by a newer version of nokv: " + unknown,
                    "install the version that wrote it, or restore a backup taken with the installed version");
        }
        if (storesRows && !DataDirectory.holdsDatabase(directory)) {
            Optional<String> other = DataDirectory.foreignName(directory);
            if (other.isPresent()) {
                return Finding.problem("data",
                        directory + " is not empty and contains no NoKV database (it contains " + other.get() + ")",
                        "specify an empty or new directory");
            }
        }
        return Finding.ok("data", directory + switch (DataDirectory.kindOf(directory)) {
            case NONE -> " contains no database yet";
            case ONE_MACHINE -> " contains a database";
            case NODE -> " contains a cluster node";
        });
    }
}
