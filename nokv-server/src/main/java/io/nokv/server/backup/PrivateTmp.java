package io.nokv.server.backup;

import io.nokv.base.error.NokvException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The check that a destination is outside the private {@code /tmp} and {@code /var/tmp} of a systemd service, which are deleted when it stops. */
final class PrivateTmp {
    private static final int ROOT_FIELD = 3;
    private static final int MOUNT_POINT_FIELD = 4;

    private PrivateTmp() {}

    /** Throws INVALID_ARGUMENT if an existing directory is in such a place. */
    static void requireOutside(Path directory) {
        try {
            requireOutside(directory.toRealPath(),
                    Files.readAllLines(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            // A system without this table has no systemd, and the backup itself reports an unreadable directory.
            return;
        }
    }

    /** Checks a real path against the lines of a mount table. The last of the deepest mounts above the path stores it. */
    static void requireOutside(Path directory, List<String> mounts) {
        String point = "";
        String root = "";
        for (String line : mounts) {
            String[] fields = line.split(" ", -1);
            String candidate = fields[MOUNT_POINT_FIELD];
            if (candidate.length() >= point.length() && (directory + "/").startsWith(candidate + "/")) {
                point = candidate;
                root = fields[ROOT_FIELD];
            }
        }
        if (root.contains("/systemd-private-")) {
            throw NokvException.invalid("cannot back up to " + directory + ": systemd deletes this service's " + point
                    + " when it stops; set \"backup.destination\" to another directory");
        }
    }
}
