package io.nokv.fsmeta.exec;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.fsmeta.exec.change.ChangeSets;
import io.nokv.fsmeta.exec.change.LockWaits;
import io.nokv.fsmeta.exec.change.TrashKnowledge;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.content.BackupHolds;
import io.nokv.fsmeta.exec.content.BlobCollector;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.content.LabelledVersions;
import io.nokv.fsmeta.exec.content.SymlinkTargets;
import io.nokv.fsmeta.exec.content.UploadLeases;
import io.nokv.fsmeta.exec.draft.BranchWriter;
import io.nokv.fsmeta.exec.draft.CommitLabels;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.draft.HistoryMarks;
import io.nokv.fsmeta.exec.draft.OverlaySweeper;
import io.nokv.fsmeta.exec.draft.PatchPublisher;
import io.nokv.fsmeta.exec.draft.PatchTable;
import io.nokv.fsmeta.exec.draft.TreeMerges;
import io.nokv.fsmeta.exec.draft.VersionMerges;
import io.nokv.fsmeta.exec.index.MountIndexes;
import io.nokv.fsmeta.exec.journal.Claims;
import io.nokv.fsmeta.exec.journal.JournalReads;
import io.nokv.fsmeta.exec.journal.JournalService;
import io.nokv.fsmeta.exec.journal.JournalWorker;
import io.nokv.fsmeta.exec.lease.DirectoryLeases;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.mount.InodeNumbers;
import io.nokv.fsmeta.exec.mount.JobLeases;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountSettings;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.quota.Allowances;
import io.nokv.fsmeta.exec.quota.QuotaConfig;
import io.nokv.fsmeta.exec.quota.Quotas;
import io.nokv.fsmeta.exec.quota.UsageCommits;
import io.nokv.fsmeta.exec.quota.UsageConversion;
import io.nokv.fsmeta.exec.quota.UsageReads;
import io.nokv.fsmeta.exec.read.AncestorCache;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.recovery.MigrationState;
import io.nokv.fsmeta.exec.recovery.RestoreCompletion;
import io.nokv.fsmeta.exec.request.AsynchronousChanges;
import io.nokv.fsmeta.exec.request.EarlierAnswers;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.session.FileLocks;
import io.nokv.fsmeta.exec.session.Sessions;
import io.nokv.fsmeta.exec.snapshot.RestoreJobs;
import io.nokv.fsmeta.exec.snapshot.RestoreRequest;
import io.nokv.fsmeta.exec.snapshot.SnapshotSchedules;
import io.nokv.fsmeta.exec.snapshot.Snapshots;
import io.nokv.fsmeta.exec.snapshot.SubtreeClone;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import io.nokv.fsmeta.exec.snapshot.TreeSide;
import io.nokv.fsmeta.exec.snapshot.VersionLeaseTable;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.ExecutorCounters;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.table.TableCounters;
import io.nokv.fsmeta.exec.table.UnpublishedSpaces;
import io.nokv.fsmeta.exec.totals.SubtreeTotals;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.ChangeFeeds;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The wiring of one open namespace. Only {@link NamespaceExecutor} holds it; each part receives just the parts that it uses. */
final class NamespaceParts {
    final TxnRunner runner;
    final StorePolicies policies;
    final Ports ports;
    final long trashMillis;
    final ExpiryClock expiry;
    /** The value that {@code sync} returns. On a single server it is the version at which the namespace was opened. */
    final long asyncLeader;
    final ExecutorCounters counters = new ExecutorCounters();
    final Attempts attempts;
    final Mounts mounts;
    final LedMounts led;
    final JobLeases leases;
    final InodeNumbers numbers;
    final SubtreeTotals totals;
    final UsageReads usage;
    final Quotas quotas;
    final Allowances allowances;
    final Snapshots snapshots;
    final SnapshotSchedules schedules;
    final RestoreCompletion restoreCompletion;
    final MigrationState migration;
    final EarlierAnswers earlierAnswers;
    final UserTable users;
    final DirectoryLeases directoryLeases;
    final LockWaits lockWaits;
    final RowLocks rowLocks;
    final JournalService.Parts journals;
    final AsynchronousChanges asynchronous;
    final ReadViews reads;
    final ChangeFeeds feed;
    final @Nullable ColumnCache columns;
    final ViewSources viewSources;
    final ChangeSets changeSets;
    final Transactions transactions;
    final Reclaimer reclaimer;
    final RestoreJobs restores;
    final CommitLabels commitLabels;
    final TreeMerges merges;
    final PatchTable patches;
    final PatchPublisher publisher;
    final VersionMerges versionMerges;
    final HistoryMarks historyMarks;
    final StoredHolds storedHolds;
    final Horizons horizons;
    final UploadLeases uploads;
    final BackupHolds holds;
    final BlobCollector collector;
    final Watches watches;
    final Sessions sessions;
    final FileLocks fileLocks;
    final MountIndexes indexes;
    final UsageCheck usageCheck;
    final VersionLeaseTable versionLeases;
    /** Null until the server has provided the encoding of tables. */
    volatile @Nullable TableCodec tableCodec;

    NamespaceParts(TxnRunner runner, Ports given, ExecutorOptions options) {
        this.trashMillis = options.trashMillis();
        this.runner = runner;
        policies = StorePolicies.of(runner, options);
        // Every time that is stored is read through this clock, so that it detects each step that affects one.
        expiry = new ExpiryClock(given.clock(), policies.clockSkew());
        ports = given.withClock(expiry);
        asyncLeader = policies.newAsyncLeader();
        reads = new ReadViews(runner, asyncLeader, policies.batchesShareVersion());
        JournaledMounts journaled = new JournaledMounts(runner);
        attempts = new Attempts(runner, ports, options, counters, journaled::markSettings);
        MountSettings settings = new MountSettings(runner);
        mounts = new Mounts(runner, ports, counters, attempts, settings);
        led = new LedMounts(runner, ports.scheduler(), mounts);
        totals = new SubtreeTotals(runner, ports, options.totals(), policies.walkedEntries(), attempts, led,
                this::countInodes);
        usage = new UsageReads(runner, totals);
        UsageConversion conversion = new UsageConversion(runner, ports.scheduler(), attempts, usage);
        allowances = policies.newAllowances(ports, attempts, counters);
        UsageCommits usageCommits = new UsageCommits(runner, allowances, usage, conversion);
        leases = policies.newJobLeases(ports, attempts);
        numbers = new InodeNumbers(runner, ports.scheduler(), attempts, options, policies.numbering());
        quotas = new Quotas(runner, options, counters, attempts, mounts, led, usage, conversion, allowances);
        DirectoryCache directories = policies.newDirectoryCache();
        horizons = new Horizons(runner);
        SymlinkTargets symlinks = new SymlinkTargets(runner, horizons, directories);
        snapshots = new Snapshots(runner, expiry, attempts, mounts, led, directories, journaled, horizons);
        earlierAnswers = new EarlierAnswers(ports.clock(), options.requestTtlMillis());
        users = new UserTable(runner, ports, attempts, mounts);
        AncestorCache ancestors = new AncestorCache(runner);
        directoryLeases = new DirectoryLeases(runner, given, attempts, mounts, ancestors, () -> !users.isOutdated());
        schedules = new SnapshotSchedules(runner, expiry, attempts, mounts, led, snapshots, users);
        restoreCompletion = new RestoreCompletion(runner, ports, expiry, attempts, policies.numbering());
        users.beforeChange(restoreCompletion::diverge);
        migration = new MigrationState(runner, attempts);
        TrashKnowledge trash = new TrashKnowledge(runner, ancestors);
        lockWaits = new LockWaits(ports.scheduler());
        rowLocks = policies.newRowLocks(ports, attempts, mounts);
        JournalWorker journalWorker = new JournalWorker(runner, ports, expiry, attempts, mounts, journaled, led,
                totals);
        JournalReads journalReads = new JournalReads(runner, ports, counters, mounts, journaled, journalWorker);
        journals = new JournalService.Parts(runner, ports, attempts, mounts, rowLocks, journalWorker, journalReads,
                new Claims(runner, ports.clock(), attempts, journalReads));
        asynchronous = new AsynchronousChanges(ports.scheduler());
        feed = policies.newChangeFeeds(ports);
        columns = ColumnCache.open(runner, given, options);
        if (columns != null) {
            columns.lendTo(directories::borrow);
        }
        changeSets = new ChangeSets(runner, ports, expiry, options, counters, settings, journaled, mounts, numbers,
                usageCommits, quotas, trash, ancestors, directories, lockWaits, led, totals, columns, horizons,
                this::isRestoring);
        viewSources = new ViewSources(mounts, quotas, snapshots, trash, directories, ancestors, changeSets.liveSessions,
                horizons, totals,
                new AtomicReference<>(columns),
                ports.memory().prefetches(), journalReads, journals.claims(), runner,
                new TableCounters(attempts), new UnpublishedSpaces(attempts),
                new LabelledVersions(runner, horizons, symlinks));
        transactions = new Transactions(runner, options, reads, counters, attempts, mounts, earlierAnswers,
                asynchronous, changeSets, view -> new ExecutorView(viewSources, view, null), directories,
                journals.claims());
        reclaimer = new Reclaimer(runner, ports, expiry, options, attempts, mounts, led, leases, changeSets,
                viewSources.unpublished(),
                this::isRestoring);
        restores = new RestoreJobs(runner, ports, mounts, led, leases, changeSets, reclaimer, transactions);
        commitLabels = new CommitLabels(runner, ports, attempts, snapshots, horizons, led);
        merges = new TreeMerges(runner, ports, attempts, mounts, transactions, reclaimer, horizons,
                commitLabels, policies.storesJobLeases());
        DraftTable.startSweeping(runner, attempts, horizons, led);
        storedHolds = new StoredHolds(runner, mounts, journalWorker, restores, reclaimer);
        uploads = new UploadLeases(ports, expiry, attempts, mounts, changeSets.anchors, horizons, changeSets.blobFence);
        patches = new PatchTable(runner, transactions, commitLabels, uploads);
        BranchWriter branches = new BranchWriter(runner, attempts, changeSets, transactions, commitLabels, merges);
        led.worker("overlays", new OverlaySweeper(runner, attempts)::sweep, Topic.OVERLAYS);
        publisher = new PatchPublisher(runner, ports, mounts, transactions, commitLabels, branches);
        versionMerges = new VersionMerges(runner, ports, snapshots, commitLabels, branches);
        historyMarks = new HistoryMarks(runner, ports, attempts, mounts);
        holds = new BackupHolds(runner, expiry, attempts, mounts, storedHolds::blobPins);
        collector = new BlobCollector(runner, ports, attempts, led, horizons, uploads, holds, symlinks);
        watches = new Watches(runner, mounts, feed);
        sessions = new Sessions(runner, ports, mounts, led, transactions);
        fileLocks = new FileLocks(runner, ports, mounts, led, lockWaits, transactions, restoreCompletion::tokenOffset);
        indexes = new MountIndexes(runner, ports, mounts, led, transactions);
        usageCheck = new UsageCheck(runner, ports, mounts, usage, totals, transactions);
        versionLeases = new VersionLeaseTable(runner, expiry, attempts, mounts, led,
                () -> new ExecutorTxn(viewSources, changeSets, rowLocks, merges, users, runner, runner.begin()));
    }

    private long countInodes(NamespaceReads reads) {
        return usage.of(reads.view, reads.mount, reads.mountName, QuotaConfig.load(reads.view, reads.mount, 0),
                Namespace.ROOT_INODE).inodes();
    }

    private boolean isRestoring(NamespaceReads reads) {
        return restores.isRunning(reads);
    }

    View viewAt(long version) {
        return reads.at(version);
    }

    SubtreeRestore newSubtreeRestore(TreeSide then, RestoreRequest request, int atOnce,
            LongConsumer progress) {
        return new SubtreeRestore(runner, ports, mounts, changeSets, restores, transactions, then, request,
                atOnce, progress);
    }

    SubtreeClone newSubtreeClone(TreeSide from, String mount, long parent, FileName name, LongConsumer progress) {
        return new SubtreeClone(ports, reclaimer, transactions, from, mount, parent, name, progress);
    }

    /** Stops all background work. It leaves the store open. */
    void close() {
        asynchronous.await();
        lockWaits.close();
        rowLocks.close();
        sessions.close();
        allowances.stop();
        led.close();
        totals.close();
        leases.close();
        users.close();
        feed.close();
        if (columns != null) {
            columns.close();
        }
        directoryLeases.close();
    }
}
