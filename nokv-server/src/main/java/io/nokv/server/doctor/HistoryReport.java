package io.nokv.server.doctor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.base.port.Clock;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.View;
import io.nokv.sql.exec.VersionTime;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/**
 * The check for snapshots that keep all later versions, for the setting that makes new ones do so, for the bases of drafts, and for versions
 * that are ahead of the clock.
 *
 * @param mounts a sentence about each mount that has such snapshots
 * @param drafts a sentence about each mount that has drafts, or null if none has
 * @param ahead the time of the latest version if it is ahead of the clock, or else null
 */
public record HistoryReport(boolean setting, List<String> mounts,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> drafts,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String ahead) {
    private static final String CHECK = "snapshots";

    public static HistoryReport read(View view, Clock clock) {
        List<String> mounts = new ArrayList<>();
        List<String> drafts = new ArrayList<>();
        for (Mounts.Registered mount : Mounts.registered(view)) {
            LongSummaryStatistics bases = DraftTable.versions(view, mount).summaryStatistics();
            if (bases.getCount() > 0) {
                drafts.add("mount " + mount.name() + " has " + bases.getCount()
                        + (bases.getCount() == 1 ? " draft, whose base" : " drafts, whose oldest base")
                        + " keeps the version of " + Instant.ofEpochMilli(new Timestamp(bases.getMin()).millis())
                        + "; nokv draft list shows the held space");
            }
            LongSummaryStatistics created = SettingsRows.snapshots(view, mount.mount()).values().stream()
                    .filter(SnapshotRecord::keepsHistory).mapToLong(SnapshotRecord::createdAtMillis)
                    .summaryStatistics();
            if (created.getCount() > 0) {
                mounts.add("mount " + mount.name() + " has " + created.getCount()
                        + (created.getCount() == 1 ? " snapshot that keeps" : " snapshots that keep")
                        + " all versions of all mounts since " + Instant.ofEpochMilli(created.getMin()));
            }
        }
        return new HistoryReport(SettingsRows.snapshotsKeepHistory(view), mounts, drafts.isEmpty() ? null : drafts,
                VersionTime.isAhead(view.version(), clock.wallMillis())
                        ? Instant.ofEpochMilli(new Timestamp(view.version()).millis()).toString()
                        : null);
    }

    /** Checks the database of a running server. */
    static List<Finding> check(Doctor.Server server) {
        try {
            Doctor.Answer answer = server.get("/console/api/history-kept");
            if (List.of(401, 403, 404).contains(answer.status())) {
                return List.of(answer.notChecked(CHECK));
            } else if (answer.status() != 200) {
                throw new IOException(answer.body().strip());
            }
            return new JsonMapper().readValue(answer.body(), HistoryReport.class).findings();
        } catch (IOException e) {
            return List.of(Finding.warning(CHECK, "cannot check the snapshots: " + e.getMessage(),
                    "correct the other findings, and run this command again"));
        }
    }

    List<Finding> findings() {
        List<Finding> found = new ArrayList<>();
        mounts.forEach(mount -> found.add(Finding.warning(CHECK, mount,
                "unless you read the versions between snapshots, run nokv snapshot narrow --all")));
        if (setting) {
            found.add(Finding.warning(CHECK,
                    "new snapshots keep all later versions of all mounts, as before release 0.4.0",
                    "unless you read the versions between snapshots, run nokv snapshot settings --keep-history false"));
        }
        if (found.isEmpty()) {
            found.add(Finding.ok(CHECK, "each snapshot keeps only its own version"));
        }
        if (drafts != null) {
            drafts.forEach(mount -> found.add(Finding.ok("drafts", mount)));
        }
        if (ahead != null) {
            found.add(Finding.warning("clock", "the versions of the database are ahead of the clock until " + ahead
                    + ", so FOR SYSTEM_TIME AS OF and nokv restore --as-of reject times",
                    "correct the clock if it is behind; otherwise use versions and snapshots instead of times"));
        }
        return found;
    }
}
