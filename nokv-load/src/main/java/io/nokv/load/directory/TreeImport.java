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
import io.nokv.load.labels.IdentityMap;
import io.nokv.load.labels.MovedLabels;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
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
    private boolean mirrors;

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

    /** Declares whether the import also deletes the entries of other sources, and the files whose bytes NoKV stores. */
    public TreeImport withMirror(boolean value) {
        mirrors = value;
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
        LoadOptions writing = new LoadOptions(true, options.delete(), options.dryRun(), options.stepsPerTransaction(),
                options.inFlight()).withMirror(mirrors);
        LoadCounters counters = new LoadCounters();
        ScanRecord scan = begin(target, writing);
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
            scan.finish(tally.entries(), counters.stale.sum(), FileSystems.space(options.source()),
                    tally.accessTimes());
        } catch (NamespaceException e) {
            throw TreeWriter.isConcurrentChange(e)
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

    private ScanRecord begin(TargetDirectory target, LoadOptions writing) {
        try (Posix posix = opener.get(); Posix.Directory top = posix.openDirectory(options.source(), true)) {
            boolean isAbsolute = options.source().length > 0 && options.source()[0] == '/';
            ScanRecord scan = target.scanWith(namespace,
                    new ScanRecord.Settings(ScanRecord.addressOf(isAbsolute ? options.source() : top.realPath()),
                            Import.Kind.IMPORT, writing, !options.xattrs(), notice -> {
                                if (notices.size() < ImportReport.MAX_WARNINGS) {
                                    notices.add(notice);
                                }
                            }));
            scan.setExclusions(RecordedExclusions.of(options));
            scan.beginImport(IdentityMap.identityOf(top.status()))
                    .forEach(warning -> tally.warn(WarningCode.REPLACED_SOURCE, warning));
            return scan;
        }
    }

    /** Returns false if the entries that were kept for their labels may have used up a quota. */
    private boolean copy(TargetDirectory target, LoadOptions writing, LoadCounters counters, boolean keepsLabels) {
        long lastScanMillis = target.scan().lastScanMillis();
        try (Posix posix = opener.get();
                ScanThreads threads = new ScanThreads(options.scanThreads(), opener)) {
            ScanStatus.Enclosing enclosing = target.scan().enclosing();
            ImportOptions reading = enclosing == null ? options : RecordedExclusions.inherit(options, enclosing, posix);
            DirectorySource source = new DirectorySource(namespace, reading, tally, posix, lastScanMillis == 0
                    ? null
                    : new LocalEntries.Postponement(TimeUnit.MILLISECONDS.toNanos(lastScanMillis - CTIME_TICK_MILLIS),
                            threads));
            TreeEdits edits = new TreeEdits(namespace, target, writing, source, counters);
            try (ImportedMoves moves = new ImportedMoves(edits, reading, tally, opener);
                    OutsideNames outside = enclosing == null || enclosing.directory() == 0
                            ? null
                            : new OutsideNames(enclosing, edits, reading, posix, threads, scratch);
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
                            source.markUnmounted(edits);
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
            counters.stale.reset();
            counters.staleBytes.reset();
            counters.resetRetained();
            // The next pass finds the entries unchanged that this one has written.
            counters.unchanged.add(-counters.unchanged.sum() - counters.created.sum() - counters.updated.sum());
        }
    }
}
