package io.nokv.server.config;

import io.nokv.content.s3.S3Settings;
import io.nokv.content.s3.S3SettingsException;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of backups. An empty text selects the default of the environment.
 *
 * @param destination A directory, or {@code s3://BUCKET/PREFIX}. If several servers serve the database, all must reach the same one. If it
 *     is empty, there is no schedule.
 * @param intervalMillis The time between the starts of two backups.
 * @param keep The number of newest scheduled backups to keep.
 * @param holdMillis The lifetime of a backup's hold, which keeps its blobs from being deleted. With 0, the server chooses it, and a backup with all its blobs keeps no hold.
 * @param rateBytes The bytes to copy per second. 0 means no limit.
 * @param endpoint The address of an S3 service other than AWS.
 * @param region The S3 region.
 * @param credentialsFile A file with S3 credentials, which is read again when it changes.
 * @param profile The AWS profile.
 * @param hourly The number of hours whose first backup is also kept.
 * @param daily The number of days whose first backup is also kept.
 * @param monthly The number of months whose first backup is also kept.
 * @param verifyIntervalMillis The time between two verifications. Each reads all backups with their new blobs and a thirtieth of the older ones, and sends one request per held blob.
 * @param caBundle A PEM file with private certificate authorities of the S3 service.
 * @param requesterPays Whether to accept the charges of a bucket with Requester Pays.
 * @param blobs Whether backups include the blobs. It is also the default of {@code nokv backup}. {@code null} means that they do if the server stores any blobs.
 */
public record BackupSection(String destination, Long intervalMillis, Integer keep, Long holdMillis, Long rateBytes,
        String endpoint, String region, String credentialsFile, String profile, Integer hourly, Integer daily,
        Integer monthly, Long verifyIntervalMillis, String caBundle, Boolean requesterPays, @Nullable Boolean blobs) {
    private static final long DAY_MILLIS = 86_400_000;
    /** Half the default retention, so that the histories of successive backups overlap. */
    static final Bounds INTERVAL_MILLIS = new Bounds("backup.intervalMillis", 1_800_000, 1_000,
            365 * DAY_MILLIS);
    static final Bounds KEEP = new Bounds("backup.keep", 48, 1, 5_000);
    static final Bounds HOLD_MILLIS = new Bounds("backup.holdMillis", 0, 3_600_000, 36_500 * DAY_MILLIS);
    static final Bounds RATE_BYTES = new Bounds("backup.rateBytes", 0, 64 << 10, 1L << 40);
    static final Bounds HOURLY = new Bounds("backup.hourly", 0, 0, 1_000);
    static final Bounds DAILY = new Bounds("backup.daily", 0, 0, 1_000);
    static final Bounds MONTHLY = new Bounds("backup.monthly", 0, 0, 1_000);
    static final Bounds VERIFY_INTERVAL_MILLIS = new Bounds("backup.verifyIntervalMillis", DAY_MILLIS, 1_000,
            365 * DAY_MILLIS);

    /** Creates a schedule without tiers, which is verified daily. */
    public BackupSection(@Nullable String destination, @Nullable Long intervalMillis, @Nullable Integer keep,
            @Nullable Long holdMillis, @Nullable Long rateBytes, @Nullable String endpoint, @Nullable String region,
            @Nullable String credentialsFile, @Nullable String profile) {
        this(destination, intervalMillis, keep, holdMillis, rateBytes, endpoint, region, credentialsFile, profile, null,
                null, null, null, null, null, null);
    }

    public BackupSection(@Nullable String destination, @Nullable Long intervalMillis, @Nullable Integer keep,
            @Nullable Long holdMillis, @Nullable Long rateBytes, @Nullable String endpoint, @Nullable String region,
            @Nullable String credentialsFile, @Nullable String profile, @Nullable Integer hourly,
            @Nullable Integer daily,
            @Nullable Integer monthly, @Nullable Long verifyIntervalMillis, @Nullable String caBundle,
            @Nullable Boolean requesterPays, @Nullable Boolean blobs) {
        this.blobs = blobs;
        this.destination = destination == null ? "" : checkedDestination(destination);
        this.intervalMillis = INTERVAL_MILLIS.of(intervalMillis);
        this.keep = KEEP.of(keep);
        this.holdMillis = HOLD_MILLIS.of(holdMillis);
        this.rateBytes = RATE_BYTES.of(rateBytes);
        this.endpoint = endpoint == null ? "" : endpoint;
        this.region = region == null ? "" : region;
        this.credentialsFile = credentialsFile == null
                ? ""
                : LocalPath.field("backup.credentialsFile", credentialsFile);
        this.profile = profile == null ? "" : profile;
        this.caBundle = caBundle == null ? "" : LocalPath.field("backup.caBundle", caBundle);
        this.requesterPays = Boolean.TRUE.equals(requesterPays);
        this.hourly = HOURLY.of(hourly);
        this.daily = DAILY.of(daily);
        this.monthly = MONTHLY.of(monthly);
        this.verifyIntervalMillis = VERIFY_INTERVAL_MILLIS.of(verifyIntervalMillis);
        if (this.holdMillis != 0 && this.hourly + this.daily + this.monthly > 0) {
            throw ConfigException.ofField("backup.holdMillis", "cannot be combined with hourly, daily or monthly "
                    + "backups, whose holds must last as long as they do; remove it");
        }
        if (this.holdMillis != 0 && this.holdMillis < 2 * this.intervalMillis) {
            throw ConfigException.ofField("backup.holdMillis", "must be at least twice \"backup.intervalMillis\"");
        }
        if (!this.endpoint.isEmpty()) {
            try {
                S3Settings.parseEndpoint(this.endpoint);
            } catch (S3SettingsException e) {
                throw ConfigException.ofField("backup.endpoint", "cannot be used: " + e.getMessage());
            }
        }
    }

    static BackupSection none() {
        return new BackupSection(null, null, null, null, null, null, null, null, null);
    }

    private static String checkedDestination(String destination) {
        if (destination.endsWith(".tar")) {
            throw ConfigException.ofField("backup.destination",
                    "must not be a tar file, because old backups cannot be deleted from it");
        }
        if (!S3Address.matches(destination)) {
            return LocalPath.field("backup.destination", destination);
        }
        try {
            S3Address.parse(destination);
            return destination;
        } catch (InputException e) {
            throw ConfigException.ofField("backup.destination", "must have the form s3://BUCKET/PREFIX");
        }
    }

    public boolean isOn() {
        return !destination.isEmpty();
    }

    /** Returns the lifetime of a hold. By default it lasts twice as long as any backup is kept, and at least 30 days. */
    public long effectiveHoldMillis() {
        long keptMillis = LongStream.of(keep * intervalMillis, hourly * Math.max(intervalMillis, DAY_MILLIS / 24),
                daily * Math.max(intervalMillis, DAY_MILLIS), monthly * Math.max(intervalMillis, 31 * DAY_MILLIS)).max()
                .orElseThrow();
        return holdMillis != 0 ? holdMillis : Math.clamp(2 * keptMillis, 30 * DAY_MILLIS, HOLD_MILLIS.most());
    }

    /** Returns a warning if kept backups can outlive their holds. */
    public Optional<String> holdWarning() {
        return !isOn() || holdMillis == 0 || keep == 1
                ? Optional.empty()
                : Optional.of("with \"backup.holdMillis\", all but the newest backup lose their blobs after "
                        + HOLD_MILLIS.show(holdMillis)
                        + (keep * intervalMillis > holdMillis
                                ? ", although they are kept for " + HOLD_MILLIS.show(keep * intervalMillis)
                                : " if new backups fail for that long"));
    }

    public S3Settings s3() {
        return new S3Settings(endpoint.isEmpty() ? null : S3Settings.parseEndpoint(endpoint),
                region.isEmpty() ? null : region, credentialsFile.isEmpty() ? null : Path.of(credentialsFile),
                profile.isEmpty() ? null : profile, false).withCaBundle(caBundle.isEmpty() ? null : Path.of(caBundle))
                .withRequesterPays(requesterPays);
    }
}
