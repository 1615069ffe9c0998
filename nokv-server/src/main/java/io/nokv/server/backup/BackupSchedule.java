package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.txn.View;
import io.nokv.server.config.BackupSection;
import io.nokv.server.database.BackupCatalog;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.metrics.Exposition;
import io.nokv.server.metrics.Metric;
import io.nokv.server.s3.S3Connection;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled backups of a server, their verification and the renewal of their holds. The finished holds in the database and the
 * self-contained backups at the destination show when the last one was taken. All servers of the database therefore report the same age, and the schedule
 * continues after a restart or on a new leader. Thread-safe.
 */
public final class BackupSchedule implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BackupSchedule.class.getName());
    private static final long POLL_MILLIS = 1_000;
    private static final long MAX_RETRY_MILLIS = 60_000;
    /** A backup from further in the future was taken with a wrong clock, and must not suspend the schedule. */
    private static final long MAX_SKEW_MILLIS = 60_000;
    private static final long VERIFICATION_RETRY_MILLIS = 3_600_000;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
    private static final long MAX_REREAD_MILLIS = 60_000;
    private static final long NONE = 0;

    /**
     * The result of one scheduled backup.
     *
     * @param backup its name; null if it failed
     * @param error null if it succeeded
     */
    public record Attempt(long endedMillis, @Nullable String backup, long bytes, long newBytes, List<String> warnings,
            @Nullable String error) {}

    /**
     * The state of the schedule.
     *
     * @param lastGoodMillis the start of the last good backup by any server of the database; 0 if there is none
     * @param failures the failed backups since this server started
     * @param lastAttempt null if this server has made none since it started
     */
    public record Status(String destination, long intervalMillis, int keep, long lastGoodMillis, long failures,
            @Nullable Attempt lastAttempt) {}

    private final BackupSection config;
    private final BackupLocation location;
    private final ServedDatabase database;
    private final Namespace namespace;
    private final Clock clock;
    private final BooleanSupplier leads;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = Thread.ofPlatform().daemon().name("nokv-backup").unstarted(this::run);
    private final AtomicLong failures = new AtomicLong();
    private volatile long lastGoodMillis = NONE;
    private volatile @Nullable Attempt lastAttempt;
    /** The start of the last backup for which the database could not store a hold. */
    private volatile long lastUnheldMillis = NONE;
    /** Null unless this server leads and has read the destination. */
    private volatile @Nullable ScheduledVerification verified;
    private volatile int damagedParts;
    /** The finished holds of the destination, the oldest first. Only the thread uses this and the next fields. */
    private List<BackupHold> holds = List.of();
    /** The start of the newest self-contained backup, which has no hold, and the time at which the destination is read again. */
    private long lastSelfContainedMillis = NONE;
    private long rereadAtNanos;
    private final Step renewal;
    private final Step backup;
    private final Step verification;
    private List<String> lastWarnings = List.of();

    /** A kind of work that pauses after a failure. No failure may end the schedule or delay its other work. */
    private final class Step {
        private final String name;
        private final long retryMillis;
        private long retryAtNanos = clock.monotonicNanos();

        Step(String name, long retryMillis) {
            this.name = name;
            this.retryMillis = retryMillis;
        }

        /** Runs {@code work} unless this step pauses. Returns the message of its failure, or null. */
        @Nullable
        String attempt(Runnable work) {
            if (clock.monotonicNanos() - retryAtNanos < 0) {
                return null;
            }
            try {
                work.run();
                return null;
            } catch (RuntimeException | Error e) {
                retryAtNanos = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(retryMillis);
                if (closing.getCount() == 0) {
                    return null;
                }
                boolean isExpected = e instanceof NokvException || e instanceof NamespaceException;
                LOG.log(Level.ERROR, name + " " + location.text() + " failed and will be retried: " + e.getMessage(),
                        isExpected ? null : e);
                return Objects.requireNonNullElse(e.getMessage(), e.toString());
            }
        }
    }

    /** @param leads whether this is the one server of the database that takes the backups now */
    public BackupSchedule(BackupSection config, ServedDatabase database, BooleanSupplier leads) {
        this.config = config;
        this.location = new BackupLocation(config.destination());
        this.database = database;
        this.namespace = database.namespace();
        this.clock = database.ports().clock();
        this.leads = leads;
        this.rereadAtNanos = clock.monotonicNanos();
        this.renewal = new Step("the renewal of the holds of the backups in", MAX_RETRY_MILLIS);
        this.backup = new Step("the scheduled backup to", Math.min(config.intervalMillis(), MAX_RETRY_MILLIS));
        this.verification = new Step("the verification of the backups in",
                Math.min(config.verifyIntervalMillis(), VERIFICATION_RETRY_MILLIS));
    }

    public void start() {
        config.holdWarning().ifPresent(warning -> LOG.log(Level.WARNING, warning));
        thread.start();
    }

    private void run() {
        try {
            do {
                poll();
            } while (!closing.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does the work that is due. */
    void poll() {
        if (!renewAndBackUp()) {
            verified = null;
        } else if (lastGoodMillis != NONE && isVerificationDue(verified)) {
            verification.attempt(this::verify);
        }
    }

    /** Returns false unless this server leads. */
    private boolean renewAndBackUp() {
        if (!tryReadLastGood() || !leads.getAsBoolean()) {
            return false;
        }
        renewal.attempt(() -> HoldRenewal.run(namespace.contents(), database.store().latest(), holds,
                lastSelfContainedMillis != NONE, config,
                clock.wallMillis()));
        String error = clock.wallMillis() - lastGoodMillis >= config.intervalMillis()
                ? backup.attempt(this::backUp)
                : null;
        if (error != null) {
            failures.incrementAndGet();
            lastAttempt = new Attempt(clock.wallMillis(), null, 0, 0, List.of(), error);
        }
        return true;
    }

    /** Returns false while the database is unavailable, which its own probes report. */
    private boolean tryReadLastGood() {
        String destination = BackupJob.shortened(location.canonical());
        try {
            holds = namespace.contents().holds().stream()
                    .filter(hold -> hold.isFinished() && hold.destination().equals(destination)).toList();
            long latestPlausible = clock.wallMillis() + MAX_SKEW_MILLIS;
            // A manual backup joins no tier, so it cannot replace a scheduled one that would.
            boolean hasTiers = !Retention.of(config).tiers().isEmpty();
            if (clock.monotonicNanos() - rereadAtNanos >= 0) {
                readSelfContained(hasTiers, latestPlausible);
            }
            long lastWithoutHold = LongStream.of(lastUnheldMillis, lastSelfContainedMillis)
                    .filter(millis -> millis <= latestPlausible).reduce(NONE, Math::max);
            lastGoodMillis = holds.stream().filter(hold -> !hasTiers || BackupJob.isScheduled(hold))
                    .mapToLong(BackupHold::createdAtMillis)
                    .filter(millis -> millis <= latestPlausible)
                    .reduce(lastWithoutHold, Math::max);
            return true;
        } catch (RuntimeException | Error e) {
            boolean isExpected = e instanceof NokvException || e instanceof NamespaceException;
            LOG.log(isExpected ? Level.DEBUG : Level.ERROR, "cannot read the time of the last backup", e);
            return false;
        }
    }

    /** Keeps the previous result if the destination cannot be read. The next backup reports that. */
    private void readSelfContained(boolean hasTiers, long latestPlausible) {
        if (config.blobs() == null ? ServerBlobs.exist(namespace) : config.blobs()) {
            View latest = database.store().latest();
            String own = BackupCatalog.databaseOf(latest);
            long restoreId = Restores.last(latest).seriesId();
            try (S3Connection s3 = location.isBucket() ? connect(config.s3().withRetryMillis(0)) : null;
                    BackupDirectory backups = location.open(() -> Objects.requireNonNull(s3))) {
                lastSelfContainedMillis = backups.newestSelfContained(origin -> origin.database().equals(own)
                        && origin.restoreId() == restoreId && (origin.isScheduled() || !hasTiers)
                        && origin.takenAtMillis() <= latestPlausible).map(Backup.Origin::takenAtMillis).orElse(NONE);
            } catch (RuntimeException e) {
                LOG.log(Level.DEBUG, "cannot read the backups in " + location.text(), e);
            }
        }
        rereadAtNanos = clock.monotonicNanos()
                + TimeUnit.MILLISECONDS.toNanos(Math.min(config.intervalMillis() / 2, MAX_REREAD_MILLIS));
    }

    private boolean isVerificationDue(@Nullable ScheduledVerification last) {
        long now = clock.wallMillis();
        return last == null || now - last.atMillis() >= config.verifyIntervalMillis()
                || last.atMillis() > now + MAX_SKEW_MILLIS;
    }

    private void verify() {
        LongConsumer progress = progress();
        long[] polledAtNanos = {clock.monotonicNanos()};
        try (S3Connection s3 = location.isBucket() ? connect() : null;
                BackupDirectory backups = location.open(() -> Objects.requireNonNull(s3))) {
            ScheduledVerification last = ScheduledVerification.read(backups);
            if (last == null) {
                // The first backup has just written or checked its files.
                last = new ScheduledVerification(clock.wallMillis(), 0, 0).write(backups);
            }
            damagedParts = backups.marks().count();
            verified = last;
            if (isVerificationDue(last)) {
                ScheduledVerification next = ScheduledVerification.run(backups, database, config, bytes -> {
                    progress.accept(bytes);
                    // A verification can take many intervals, so the backups continue in its pauses.
                    if (clock.monotonicNanos() - polledAtNanos[0] >= TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS)) {
                        renewAndBackUp();
                        polledAtNanos[0] = clock.monotonicNanos();
                    }
                });
                damagedParts = backups.marks().count();
                verified = next;
            }
        }
    }

    /** Returns a listener for transferred bytes, which limits their rate and fails when the server closes. */
    private LongConsumer progress() {
        Pace pace = new Pace(config.rateBytes() == 0 ? null : config.rateBytes());
        return bytes -> {
            if (closing.getCount() == 0) {
                throw new NamespaceException(Reason.CANCELLED, "the server is shutting down");
            }
            pace.took(bytes);
        };
    }

    private void backUp() {
        long startMillis = clock.wallMillis();
        BackupJob.Result result;
        Optional<String> expired;
        try (S3Connection s3 = location.isBucket() ? connect() : null;
                BackupDirectory backups = location.openOrCreate(() -> Objects.requireNonNull(s3), clock)) {
            if (!location.isBucket()) {
                PrivateTmp.requireOutside(Path.of(location.canonical()));
            }
            result = BackupJob.run(namespace, backups.trustingParts(),
                    new BackupJob.Options(location.canonical(), Retention.of(config), config.effectiveHoldMillis(),
                            Boolean.FALSE.equals(config.blobs()) ? null : config.s3(), config.holdMillis() != 0,
                            config.blobs() == null),
                    clock, progress());
            expired = config.holdMillis() == 0
                    ? Optional.empty()
                    : HoldRenewal.expired(backups, result.added().backup(), namespace.contents().holds());
            damagedParts = backups.marks().count();
        }
        if (result.added().backup().isSelfContained()) {
            lastSelfContainedMillis = result.added().backup().origin().takenAtMillis();
        } else if (result.hold() == null) {
            lastUnheldMillis = startMillis;
        }
        tryReadLastGood();
        List<String> warnings = Stream
                .of(result.warnings().stream(),
                        HoldRenewal.warning(database.store().latest(), holds, lastSelfContainedMillis != NONE).stream(),
                        expired.stream())
                .flatMap(some -> some)
                .toList();
        lastAttempt = new Attempt(clock.wallMillis(), result.added().backup().name(), result.added().backup().bytes(),
                result.added().newBytes(), warnings, null);
        LOG.log(Level.INFO,
                String.format(Locale.ROOT, "backup %s to %s: %,d bytes (new: %,d), %d old backups removed%s",
                        result.added().backup().name(), location.text(), result.added().backup().bytes(),
                        result.added().newBytes(), result.removed(), result.added().directBytes() == 0
                                ? ""
                                : String.format(Locale.ROOT, "; the nodes wrote %,d bytes directly",
                                        result.added().directBytes())));
        warnings.stream().filter(warning -> !lastWarnings.contains(warning))
                .forEach(warning -> LOG.log(Level.WARNING, warning));
        lastWarnings = warnings;
        List<String> losses = result.added().backup().losses();
        if (!losses.isEmpty()) {
            throw new NokvException(FailureCode.CORRUPTION, String.join("; ", losses));
        }
    }

    /** Connects for one backup, so that each reads the credentials again. */
    private S3Connection connect() {
        return connect(config.s3());
    }

    private static S3Connection connect(S3Settings settings) {
        return new S3Connection(settings,
                notice -> LOG.log(Level.DEBUG, notice));
    }

    /** Returns the state of the schedule. Does not block. */
    public Status status() {
        // The attempt is read first, so that the other values include it.
        Attempt attempt = lastAttempt;
        return new Status(location.text(), config.intervalMillis(), config.keep(), lastGoodMillis, failures.get(),
                attempt);
    }

    /** Returns the metrics as Prometheus text. Does not block. */
    public String metrics() {
        long last = lastGoodMillis;
        ScheduledVerification checked = verified;
        return new Exposition()
                .metric(Metric.BACKUP_UNHELD)
                .sample(last != NONE && last == lastUnheldMillis ? 1.0 : 0.0)
                .metric(Metric.BACKUP_DAMAGED_FILES)
                .sample(checked == null ? 0.0 : (double) (damagedParts + checked.damagedLists()))
                .metric(Metric.BACKUP_MISSING_BLOBS)
                .sample(checked == null ? 0.0 : (double) checked.missingBlobs())
                .metric(Metric.BACKUP_VERIFICATION_OVERDUE_SECONDS)
                .sample(checked == null
                        ? 0.0
                        : Math.max(0, clock.wallMillis() - checked.atMillis() - config.verifyIntervalMillis()) / 1e3)
                .metric(Metric.BACKUP_AGE_SECONDS)
                .sample(last == NONE ? Double.POSITIVE_INFINITY : Math.max(0, clock.wallMillis() - last) / 1e3)
                .metric(Metric.BACKUP_INTERVAL_SECONDS)
                .sample(config.intervalMillis() / 1e3)
                .metric(Metric.BACKUP_FAILURES_TOTAL)
                .sample((double) failures.get()).toString();
    }

    /** Cancels a running backup, and waits a few seconds for it to unlock the destination. */
    @Override
    public void close() {
        closing.countDown();
        try {
            if (thread.isAlive() && !thread.join(CLOSE_WAIT)) {
                LOG.log(Level.WARNING, "abandoning the backup to " + location.text() + "; the next one resumes it");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
