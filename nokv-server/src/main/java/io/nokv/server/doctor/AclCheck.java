package io.nokv.server.doctor;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ReadOnlyDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The check that lists the inodes whose access ACL and mode disagree. */
final class AclCheck {
    private static final String CHECK = "acl";
    private static final int MAX_LISTED = 10_000;
    private static final JsonMapper JSON = new JsonMapper();

    private interface Pages {
        AclReport read(AclReport.Position from) throws IOException;
    }

    private AclCheck() {}

    /** Checks the database of a running server. */
    static List<Finding> check(Doctor.Server server) {
        return list(from -> {
            Doctor.Answer answer = server.get(
                    "/console/api/acls?mount=" + from.mount() + "&index=" + from.index() + "&inode=" + from.inode());
            if (answer.status() == 404) {
                throw NokvException.invalid(answer.body().strip());
            } else if (answer.status() != 200) {
                throw new IOException(answer.body().strip());
            }
            return JSON.readValue(answer.body(), AclReport.class);
        });
    }

    /** Checks a data directory that is not in use. One in a format before 3 is not opened, because it needs a migration first. */
    static List<Finding> check(Path directory, NokvConfig config) {
        if (config.store().isElsewhere() || !DataDirectory.needsNoMigration(directory)) {
            return List.of();
        }
        try (Database database = ReadOnlyDatabases.open(directory,
                DatabaseOptions.of(config).keepingTrash())) {
            return Stream.of(list(from -> AclReport.read(database.store(), from)),
                    BlobCheck.findings(BlobOwners.unconfirmed(database.store().latest())),
                    HistoryReport.read(database.store().latest(), database.ports().clock()).findings())
                    .flatMap(List::stream).toList();
        } catch (NokvException | NamespaceException e) {
            return List.of(notChecked(e));
        }
    }

    private static List<Finding> list(Pages pages) {
        List<Finding> found = new ArrayList<>();
        long unlisted = 0;
        try {
            for (AclReport.Position next = AclReport.Position.FIRST; next != null;) {
                AclReport page = pages.read(next);
                next = page.next();
                for (String inode : page.inodes()) {
                    if (found.size() == MAX_LISTED) {
                        unlisted++;
                    } else {
                        found.add(Finding.warning(CHECK, inode,
                                "only what both allow is granted; set the ACL or the mode again, or retire the snapshot"));
                    }
                }
            }
        } catch (IOException | NokvException | NamespaceException e) {
            found.add(notChecked(e));
        }
        if (unlisted > 0) {
            found.add(Finding.warning(CHECK, unlisted + " more inodes have an ACL that disagrees with their mode",
                    "correct the listed inodes, and run this command again"));
        }
        return found.isEmpty() ? List.of(Finding.ok(CHECK, "every access ACL agrees with its mode")) : found;
    }

    /** It is no fault if the server has no console, or if a stopped node lacks some regions. */
    private static Finding notChecked(Exception cause) {
        return cause instanceof NokvException e && e.code() == FailureCode.INVALID_ARGUMENT
                ? Finding.ok(CHECK, "not checked: " + cause.getMessage())
                : Finding.warning(CHECK, "not checked: " + cause.getMessage(),
                        "correct the other findings, and run this command again");
    }
}
