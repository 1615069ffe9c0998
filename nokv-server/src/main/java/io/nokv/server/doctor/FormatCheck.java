package io.nokv.server.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The check for an upgrade that the operator has not finalized. */
final class FormatCheck {
    private static final String CHECK = "format";

    private FormatCheck() {}

    /** Checks the database of a running server. */
    static Finding check(Doctor.Server server) {
        try {
            Doctor.Answer response = server.get("/console/api/format");
            if (response.status() != 200) {
                return notChecked(response.status() == 404
                        ? "this needs the console of a server of release 0.8.0 or later"
                        : response.body().strip());
            }
            JsonNode format = new JsonMapper().readTree(response.body());
            return finding(new FormatStatus(format.path("active").asInt(), format.path("newest").asInt()));
        } catch (IOException e) {
            // HealthCheck reports that the server is unreachable.
            return notChecked(e.toString());
        }
    }

    /** Checks the configured database without opening it. Returns nothing for a directory without a supported database. */
    static List<Finding> check(Path directory, NokvConfig config) {
        try {
            if (config.store().isElsewhere()) {
                return List.of(finding(new FormatStatus(PostgresDatabases.formatOf(PostgresStore.of(config.store())),
                        StorageFormat.NEWEST)));
            }
            return DataDirectory.holdsDatabase(directory) && DataDirectory.unknownLayout(directory) == null
                    ? List.of(finding(new FormatStatus(DataDirectory.formatOf(directory), StorageFormat.NEWEST)))
                    : List.of();
        } catch (NokvException e) {
            return List.of(notChecked(String.valueOf(e.getMessage())));
        }
    }

    private static Finding notChecked(String reason) {
        return Finding.ok(CHECK, "not checked: " + reason);
    }

    private static Finding finding(FormatStatus format) {
        String fact = "the database has format " + format.active();
        if (format.active() > format.newest()) {
            return Finding.problem(CHECK, fact + ", which this release does not support",
                    "install the release that wrote it");
        }
        if (format.active() < StorageFormat.OLDEST) {
            return Finding.warning(CHECK, fact + ", and is migrated to format " + StorageFormat.OLDEST
                    + " when this release opens it for use", "take a backup with its own release first");
        }
        return format.isPending()
                ? Finding.warning(CHECK, fact + ", and its upgrade to format " + format.newest() + " is pending",
                        "run nokv upgrade once you no longer need to go back to release "
                                + StorageFormat.releaseOf(StorageFormat.OLDEST))
                : Finding.ok(CHECK, fact);
    }
}
