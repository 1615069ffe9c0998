package io.nokv.server.doctor;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.server.backup.OmittedBlobs;
import io.nokv.server.config.BackupSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BlobDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The checks for mounts that release no blobs, and for backups that lose or omit theirs. */
final class BlobCheck {
    private static final String CHECK = "blobs";

    private BlobCheck() {}

    /** Checks the database of a running server. */
    static List<Finding> check(Doctor.Server server) {
        try {
            Doctor.Answer answer = server.get("/console/api/unconfirmed");
            if (List.of(401, 403, 404).contains(answer.status())) {
                return List.of(answer.notChecked(CHECK));
            } else if (answer.status() != 200) {
                throw new IOException(answer.body().strip());
            }
            return findings(List.of(new JsonMapper().readValue(answer.body(), String[].class)));
        } catch (IOException e) {
            return List.of(Finding.warning(CHECK, "cannot check the ownership of blobs: " + e.getMessage(),
                    "correct the other findings, and run this command again"));
        }
    }

    /** Warns of the blobs that a running server stores, and that its backups omit. Without the server's response, it checks the configuration. */
    static List<Finding> omitted(Doctor.Server server, NokvConfig config, Path data) {
        try {
            Doctor.Answer answer = server.get("/console/api/omitted-blobs");
            if (answer.status() == 200) {
                return Stream.of(new JsonMapper().readValue(answer.body(), String[].class))
                        .map(mount -> omission("of mount " + mount)).toList();
            }
        } catch (IOException _) {
            // The other checks report an unreachable server.
        }
        return omitted(config, data);
    }

    /** Warns of the blobs beside a data directory that its backups omit. */
    static List<Finding> omitted(NokvConfig config, Path data) {
        Path blobs = data.getFileName() == null ? null : BlobDirectories.beside(data);
        return config.backup().omitsBlobsByDefault() && blobs != null && Files.isDirectory(blobs)
                ? List.of(omission("in " + blobs))
                : List.of();
    }

    private static Finding omission(String blobs) {
        return Finding.warning(CHECK,
                "backups omit the blobs " + blobs
                        + ", so they cannot restore the bytes of files after the loss of a disk",
                OmittedBlobs.REMEDY);
    }

    static List<Finding> holds(BackupSection schedule) {
        return schedule.holdWarning().stream().map(warning -> Finding.warning(CHECK, warning,
                "remove that field; the server's log and the console's Backups page name the affected backups"))
                .toList();
    }

    static List<Finding> findings(List<String> unconfirmed) {
        return unconfirmed.stream()
                .map(mount -> Finding.warning(CHECK, "mount " + mount
                        + " was restored and releases no blobs, because the original database may still use them",
                        "if the original is gone for good, run nokv mount confirm-blobs " + mount))
                .toList();
    }
}
