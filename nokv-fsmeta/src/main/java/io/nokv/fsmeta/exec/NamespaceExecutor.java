package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.api.VersionLeases;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.fsmeta.exec.content.BlobFence;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.fsmeta.exec.journal.JournalService;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The namespace over a {@link TxnRunner}, which every front end of the database calls. This class opens and closes it, and connects it with the server
 * around it. Each interface that it implements has one group of calls. Thread-safe.
 *
 * <p>Any number of executors may work on one store that has {@linkplain TxnRunner#peers peers}, because their caches follow the store's topics. Closing an
 * executor does not close the store.
 */
public final class NamespaceExecutor
        implements
            LocalNamespace,
            ExecutorReads,
            ExecutorChanges,
            ExecutorAdministration,
            ExecutorSnapshots,
            ExecutorSessions {
    final NamespaceParts parts;
    private final NamespaceStartup startup;
    private final CallGate gate;
    private volatile @Nullable Supplier<DatabaseCopy> copies;

    private NamespaceExecutor(NamespaceParts parts) {
        this.parts = parts;
        this.startup = new NamespaceStartup(parts);
        this.gate = new CallGate(parts, startup);
    }

    /** Opens the namespace that is in the store: lets garbage collection start, and resumes background work. */
    public static LocalNamespace open(TxnRunner runner, Ports ports, ExecutorOptions options) {
        return start(runner, ports, options);
    }

    /** Works as {@link #open}, and returns the type that has the methods for the server. */
    public static NamespaceExecutor start(TxnRunner runner, Ports ports, ExecutorOptions options) {
        NamespaceExecutor executor = null;
        try {
            executor = new NamespaceExecutor(new NamespaceParts(runner, ports, options));
            if (!runner.isReadOnly()) {
                executor.startup.resume();
            }
            executor.parts.users.start();
            return executor;
        } catch (RuntimeException e) {
            if (executor != null) {
                executor.close();
            }
            throw e instanceof NokvException failure ? NamespaceException.of(failure) : e;
        }
    }

    @Override
    public NamespaceParts parts() {
        return parts;
    }

    @Override
    public CallGate gate() {
        return gate;
    }

    /** Returns the versions that snapshots, journals and unfinished restores need. Reads the latest version. */
    public NeededVersions neededVersions() {
        return gate.call(parts.storedHolds::versions);
    }

    /** Returns the number that a mount has in keys, or 0 if no call has used the mount yet. */
    public long cachedMountNumber(String mount) {
        return parts.mounts.cachedNumber(mount);
    }

    /** Returns the users. Their methods fail with {@link NamespaceException} too. */
    @Override
    public Users users() {
        return parts.users;
    }

    @Override
    public Journals journals() {
        return new JournalService(parts.journals, gate::call, gate::change);
    }

    @Override
    public VersionLeases versionLeases() {
        return new ExecutorLeases(parts, gate);
    }

    @Override
    public Contents contents() {
        return new ExecutorContents(this, parts, gate::call, gate::change);
    }

    /** Releases the blobs that are due in the mounts that this node leads, without waiting for the next poll. */
    public void collectBlobs() {
        parts.collector.collect(gate.call(() -> parts.mounts.own(parts.runner.latest())));
    }

    /** Returns the settings that new mounts start with. */
    public MountDefaultsRecord mountDefaults() {
        return gate.call(() -> Mounts.defaults(parts.runner.latest()));
    }

    public void setMountDefaults(MountDefaultsRecord defaults) {
        gate.change(() -> parts.mounts.setDefaults(defaults));
    }

    /**
     * Sets how a new mount gets its settings and its blob store. The factory runs before the commit, so a crash leaves no mount without its store.
     *
     * @param configured completes the {@link #mountDefaults} of an earlier release
     * @param factory takes the place from {@link #mountDefaults} and the mount's owner mark, and returns the store or an empty string
     */
    public void createMountsWith(MountDefaultsRecord configured, BinaryOperator<String> factory) {
        parts.mounts.createWith(configured, factory);
    }

    /** See {@link BlobFence#findBlobsWith}. */
    public void findBlobsWith(BiPredicate<BlobMove.Store, BlobId> test) {
        parts.changeSets.blobFence.findBlobsWith(test);
    }

    /** Converts the rows that an earlier format has left. Idempotent. */
    public void completeUpgrade() {
        gate.call(() -> {
            parts.migration.convert();
            return true;
        });
    }

    /** Records that the database comes from format 6 or earlier. Call it before any client is served. Idempotent. */
    public void recordMigration() {
        gate.call(() -> {
            parts.migration.recordMigration();
            return true;
        });
    }

    /** Separates the later backups of a copied single server from those of its original. */
    public void markCopy(long storedVersion) {
        gate.change(() -> parts.restoreCompletion.markCopy(storedVersion));
    }

    /** Gives a copy its own series of backups, as the first write of a client does. */
    public void diverge() {
        parts.restoreCompletion.diverge();
    }

    /** Keeps a mount that has had blobs from releasing any until its ownership is confirmed. Returns whether that is a change. */
    public boolean suspendBlobRelease(String mount) {
        NamespaceReads reads = gate.call(() -> parts.mounts.reads(parts.runner.latest(), mount));
        return gate.call(() -> BlobOwners.releasesBlobs(reads)) && gate.change(() -> parts.attempts.run(txn -> {
            BlobOwners.suspend(txn, reads.mount);
            return true;
        }).value());
    }

    /** Sets a listener that runs after every change of a user, before that call returns. */
    public void whenUsersChange(Runnable listener) {
        parts.users.whenChanged(listener);
    }

    /** Keeps the cached users valid while this node is {@code cutOff} from the nodes that can change them. */
    public void keepUsersWhile(BooleanSupplier cutOff) {
        parts.users.keepWhile(cutOff);
    }

    /** Lets clients lease directories, within a limit on the memory of the leases. It has no effect with a PostgreSQL store. */
    public void grantDirectoryLeases(long maxBytes) {
        parts.directoryLeases.startGranting(maxBytes);
    }

    /** Returns the memory that directory leases use. */
    public long directoryLeaseBytes() {
        return parts.directoryLeases.bytes();
    }

    /** Returns how long a node may rely on its cached users. */
    public static long usersValidNanos() {
        return UserTable.VALID_NANOS;
    }

    /** Returns the names of the mounts by their numbers in keys. */
    public Map<Long, String> mountNames() {
        return gate.call(() -> Mounts.registered(parts.runner.latest()).stream()
                .collect(Collectors.toMap(Mounts.Registered::mount, Mounts.Registered::name)));
    }

    @Override
    public boolean isReadOnly() {
        return gate.isReadOnly();
    }

    /** Rejects all changes by clients, and starts a grace period, which never ends if the wall clock is stopped. Journals still catch up. */
    public void serveAsBackup() {
        gate.serveAsBackup();
        parts.expiry.startGrace(parts.expiry.wallMillis());
    }

    /** Waits until the column cache has been filled after a load that has ended. */
    void awaitColumns() {
        if (parts.columns != null) {
            parts.columns.awaitFilled();
        }
    }

    /** Waits until all indexes are built, and those that were dropped are gone or wait for the safe point. */
    public void awaitIndexes() {
        parts.indexes.await();
    }

    /** @param atOnce the number of differences that go into one transaction */
    RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, int atOnce, LongConsumer progress) {
        return gate.change(() -> new TreeRestores(parts, mount, atOnce, progress).byInode(this, directory, version,
                missing, fromItself));
    }

    /** @param atOnce the number of differences that go into one transaction */
    PathRestore.Result restorePath(String mount, PathRestore restore, int atOnce, LongConsumer progress) {
        return gate.change(() -> new TreeRestores(parts, mount, atOnce, progress).byPath(restore));
    }

    /** Ends the expired sessions without waiting for their timer. */
    void endSessionsThatAreDue() {
        parts.sessions.expire();
    }

    /** Waits until the files of ended sessions are closed. */
    void awaitSessionsEnded() {
        parts.sessions.await();
    }

    /** Delivers all commits up to the latest version to the open watches. */
    void awaitWatches() {
        parts.feed.catchUp();
    }

    /** Sets how {@link #checkDatabase} decodes the rows of tables. */
    public void checkTablesWith(TableCodec codec) {
        parts.tableCodec = codec;
    }

    /** Sets how {@link #copyDatabase} copies the files of the store. */
    public void copyWith(Supplier<DatabaseCopy> files) {
        copies = files;
    }

    @Override
    public DatabaseCopy copyDatabase() {
        Supplier<DatabaseCopy> files = copies;
        if (files == null) {
            throw new NamespaceException(Reason.UNSUPPORTED,
                    "this database does not support backups, because it has no data files to copy");
        }
        return gate.call(files);
    }

    /** Waits until interrupted restores and labels have finished, all that was removed for good is gone, and the subtree totals are up to date. */
    public void awaitReclaimed() {
        parts.restores.await();
        parts.commitLabels.await();
        parts.versionLeases.await();
        parts.reclaimer.await();
        parts.totals.await();
    }

    /** Returns the counters since the namespace was opened. */
    public NamespaceStats stats() {
        return NamespaceStats.of(parts.counters, parts.feed.stats());
    }

    @Override
    public void close() {
        if (gate.close()) {
            parts.close();
        }
    }

    /** Leaves the filling of the column cache to the next process, because this one exits after its load. */
    public void postponeColumnFills() {
        if (parts.columns != null) {
            parts.columns.postponeFills();
        }
    }
}
