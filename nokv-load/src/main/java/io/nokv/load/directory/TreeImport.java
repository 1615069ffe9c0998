package io.nokv.load.directory;

import io.nokv.base.error.WarningCode;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.load.labels.MovedLabels;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.LossCheck;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreeWriter;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One import of a local directory. Call {@link #run} once; other threads may read the progress meanwhile. */
public final class TreeImport {
    /** A second change of a file within this time may leave its ctime as it is. */
    private static final long CTIME_TICK_MILLIS = 2_000;

    private final Namespace namespace;
    private final ImportOptions options;
    private final TemporarySpace scratch;
    private final Supplier<Posix> opener;
    private volatile Tally tally = new Tally();
    private final List<String> notices = new CopyOnWriteArrayList<>();
    private LoadOptions.Reach reach = LoadOptions.Reach.UNOWNED;
    private String host = ScanOrigin.hostName();
    /** Not {@code NONE} only in the dry run that precedes an import. */
    private LossCheck lossCheck = LossCheck.NONE;

    public TreeImport(Namespace namespace, ImportOptions options) {
        this(namespace, options, LocalFile.temporarySpace());
    }

    public TreeImport(Namespace namespace, ImportOptions options, TemporarySpace scratch) {
        this(namespace, options, scratch, Posix::open);
    }

    /** Creates an import whose threads each read the source through a result of {@code opener}. */
    public TreeImport(Namespace namespace, ImportOptions options, TemporarySpace scratch, Supplier<Posix> opener) {
        this.opener = opener;
        this.scratch = scratch;
        this.namespace = namespace;
        this.options = options;
    }

    /** Sets the entries that the import may delete. */
    public TreeImport withReach(LoadOptions.Reach value) {
        reach = value;
        return this;
    }

    /** Sets the name under which this machine is recorded. */
    public TreeImport withHost(String name) {
        host = name;
        return this;
    }

    /** Returns the number of entries read so far. */
    public long entriesSoFar() {
        return tally.entries();
    }

    /** Returns the directory that is being read, or an empty string before the first. */
    public String directoryNow() {
        return tally.directory();
    }

    /**
     * Runs the import. After a failure, the committed entries stay, and the same import continues from there.
     *
     * @throws PosixException if the source cannot be read at all
     * @throws NamespaceException if the namespace rejects a change or fails
     */
    public ImportReport run() {
        long start = System.nanoTime();
        TargetDirectory target = TargetDirectory.existing(namespace, options.mount(), options.target(),
                options.dryRun(), new LocalParents(options, opener));
        // No write would report this if the import has nothing to change.
        if (!options.dryRun() && namespace.mount(options.mount()).state() == Mount.State.RETIRED) {
            throw new NamespaceException(Reason.MOUNT_RETIRED, "mount " + options.mount() + " is retired");
        }
        ImportStart.Plan plan = begin(target);
        ScanRecord scan = plan.scan();
        LoadOptions writing = plan.writing();
        LoadCounters counters = new LoadCounters();
        try {
            // With --xattrs the source owns all attributes, so there are no labels.
            if (!copy(target, writing, counters, !options.dryRun() && !options.xattrs())) {
                tally = new Tally();
                if (!scan.isRecorded()) {
                    tally.warn(WarningCode.MOVED_ATTRIBUTES,
                            "the custom attributes of renamed entries are not kept, because a quota has no room for both names");
                }
                copy(target, writing, counters, false);
            }
            scan.finish(tally.entries(), FileSystems.space(options.source()),
                    tally.accessTimes());
        } catch (NamespaceException e) {
            throw lossCheck == LossCheck.NONE && TreeWriter.isConcurrentChange(e)
                    ? new NamespaceException(e.reason(),
                            "another client is changing the mount: " + e.getMessage() + "; repeat the import to resume",
                            e)
                    : e;
        }
        if (!counters.refreshWarning().isEmpty()) {
            tally.warn(WarningCode.ALTERED_ATTRIBUTES, counters.refreshWarning());
        }
        notices.forEach(notice -> tally.warn(WarningCode.GRANT_STATE, notice));
        return tally.report(counters, System.nanoTime() - start);
    }

    /** Records the scan, unless it would take the target of another source, or delete data of users unasked. */
    private ImportStart.Plan begin(TargetDirectory target) {
        try (Posix posix = opener.get()) {
            ImportStart start = start(target, posix);
            ImportStart.Plan plan = start.plan(origin(), writing());
            boolean isGuarded = plan.writing().deletesByDefault() && lossCheck == LossCheck.NONE;
            LossCheck check = isGuarded ? LossCheck.after(plan.owners().history()) : LossCheck.NONE;
            if (isGuarded) {
                start.requireEntries(plan);
                rehearse(check);
            }
            plan.scan().begin();
            if (isGuarded && check != LossCheck.ALL && !options.dryRun() && !plan.scan().isRecorded()) {
                // The database keeps no attributes for this user.
                rehearse(LossCheck.ALL);
            }
            target.updateParents();
            return plan;
        }
    }

    /** Runs the checks that a follower without {@code --delete} needs: it must not delete the data of users because its exclusions have changed. */
    public void checkExclusions() {
        try (Posix posix = opener.get()) {
            TargetDirectory target = TargetDirectory.existing(namespace, options.mount(), options.target(), true);
            if ((options.oneFileSystem() || !options.excluded().isEmpty())
                    && LossCheck.after(
                            start(target, posix).plan(origin(), writing()).owners().history()) != LossCheck.NONE) {
                rehearse(LossCheck.EXCLUDED);
            }
        }
    }

    private void rehearse(LossCheck check) {
        if (check != LossCheck.NONE) {
            TreeImport rehearsal = new TreeImport(namespace, options.withDryRun(true), scratch, opener).withReach(reach)
                    .withHost(host);
            rehearsal.lossCheck = check;
            rehearsal.run();
        }
    }

    private LoadOptions writing() {
        return new LoadOptions(true, options.delete(), options.dryRun(), options.stepsPerTransaction(),
                options.inFlight()).withReach(reach);
    }

    /** Returns the origin. Its address keeps the symlinks of the given path if the target or the locations have them. */
    private ScanOrigin origin() {
        ScanOrigin origin = LocalOrigin.of(options.source(), host, opener);
        return !origin.alias().isEmpty()
                && (options.locations() || origin.alias().equals(ScanOrigin.addressOf(options.target())))
                        ? origin.withAddress(origin.alias())
                        : origin;
    }

    private ImportStart start(TargetDirectory target, Posix posix) {
        return new ImportStart(namespace, target, options, posix, (origin, writing) -> {
            ScanRecord scan = target.scanWith(namespace,
                    new ScanRecord.Settings(origin, Import.Kind.IMPORT, writing, !options.xattrs(), notice -> {
                        if (notices.size() < ImportReport.MAX_WARNINGS) {
                            notices.add(notice);
                        }
                    }));
            scan.setExclusions(RecordedExclusions.of(options));
            scan.setLossCheck(lossCheck);
            return scan;
        });
    }

    /** Returns false if the entries that were kept for their labels may have used up a quota. */
    private boolean copy(TargetDirectory target, LoadOptions writing, LoadCounters counters, boolean keepsLabels) {
        long lastScanMillis = target.scan().lastScanMillis();
        try (Posix posix = opener.get();
                ScanThreads threads = new ScanThreads(options.scanThreads(), opener)) {
            ScanStatus.Enclosing enclosing = target.scan().enclosing();
            ImportOptions reading = enclosing == null ? options : RecordedExclusions.inherit(options, enclosing);
            DirectorySource source = new DirectorySource(namespace, reading, tally, posix, lastScanMillis == 0
                    ? null
                    : new LocalEntries.Postponement(TimeUnit.MILLISECONDS.toNanos(lastScanMillis - CTIME_TICK_MILLIS),
                            threads, target.scan().number()));
            TreeEdits edits = new TreeEdits(namespace, target, writing, source, counters);
            try (ImportedMoves moves = new ImportedMoves(edits, reading, tally, opener);
                    OutsideNames outside = enclosing == null && target.scan().neighbors().isEmpty()
                            ? null
                            : new OutsideNames(host, edits, reading, posix, threads, scratch);
                    MovedLabels labels = keepsLabels
                            ? MovedLabels.ofComparison(edits, namespace.readVersion(), scratch, new HashSet<>(), null)
                            : new MovedLabels(edits, 0, scratch, new HashSet<>(), null)) {
                if (keepsLabels) {
                    source.keepLabels(labels);
                }
                try {
                    repeatUntilSettled(moves, counters, () -> {
                        try (FirstNames firstNames = new FirstNames(scratch);
                                TreeWriter writer = new TreeWriter(namespace, target, writing, source, counters)) {
                            boolean hasJoined = source.read(writer, threads, edits, firstNames, moves, outside);
                            writer.finish();
                            source.finish(edits);
                            return hasJoined && !options.dryRun();
                        }
                    });
                } catch (NamespaceException e) {
                    if (e.reason() == Reason.QUOTA_EXCEEDED && labels.keepsAny()) {
                        labels.moveLabels(null);
                        labels.removeLog(true);
                        if (target.scan().isRecorded()) {
                            labels.removeKept(edits::removeKeepingTimes);
                            labels.releaseRows(false);
                        }
                        return false;
                    }
                    throw e;
                }
                labels.moveLabels(null);
                labels.removeLog(!tally.hasFailed());
                if (labels.keepsAny()) {
                    labels.removeKept(edits::removeKeepingTimes);
                }
                labels.releaseRows(!tally.hasFailed());
            }
        }
        return true;
    }

    /** Repeats a pass while it defers directories. If a pass returns true and defers none, one further pass follows. */
    private void repeatUntilSettled(ImportedMoves moves, LoadCounters counters, BooleanSupplier pass) {
        boolean mayRepeat = true;
        while (true) {
            try {
                boolean needsRepetition = pass.getAsBoolean();
                if (!moves.settle()) {
                    if (!needsRepetition || !mayRepeat) {
                        return;
                    }
                    mayRepeat = false;
                }
            } catch (NamespaceException e) {
                // A deferred tree still uses its quota.
                if (e.reason() != Reason.QUOTA_EXCEEDED || !moves.settle()) {
                    throw e;
                }
            }
            tally.restart();
            counters.resetRetained();
            // The next pass finds the entries unchanged that this one has written.
            counters.unchanged.add(-counters.unchanged.sum() - counters.created.sum() - counters.updated.sum());
        }
    }
}
