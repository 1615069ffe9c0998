package io.nokv.server.doctor;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.server.config.BackupSection;
import java.io.IOException;
import java.util.List;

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
