package io.nokv.server.database;

import io.nokv.base.system.DescriptorBudget;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.settings.MountDefaultsRecord;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.event.EngineListener;
import io.nokv.lsm.point.PrefixRule;
import io.nokv.server.config.MemoryPlan;
import io.nokv.server.config.NokvConfig;
import io.nokv.sql.type.Dialect;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How a database is opened.
 *
 * @param engine sizes of the store
 * @param transactions how long history is kept, above all
 * @param trashMillis how long removed trees can be restored; Long.MAX_VALUE: nothing that was removed goes
 * @param mount registered when the database is new; default of SQL sessions
 * @param tempFileBytes the space for the temporary files of SQL
 * @param columnFileBytes the disk space of the column cache
 * @param unboundDialect the dialect that the opening gives to the definitions of earlier releases that have recorded none; null
 *     leaves an earlier database without PostgreSQL mode
 * @param newMounts the settings that a new database records for its mounts
 */
public record DatabaseOptions(EngineOptions engine, KvOptions transactions, long trashMillis, String mount,
        long tempFileBytes, long columnFileBytes, @Nullable Dialect unboundDialect, MountDefaultsRecord newMounts) {
    /**
     * The rows of a directory share what is up to its group ({@link io.nokv.fsmeta.record.Keys#groupPrefix}): five bytes, the mount's
     * number and the group's, as they are stored. A listing passes over tables that have nothing of it.
     */
    static final PrefixRule DIRECTORIES = new PrefixRule(5, 2, true);

    private static final long LOOKING_SEGMENT_BYTES = 1 << 20;
    private static final long ONE_PASS_CACHE_BYTES = 16 << 20;
    /** A century, which still fits into a {@code long} as nanoseconds. */
    private static final long UNLIMITED_RETENTION_MILLIS = 36_500 * 86_400_000L;

    /** Creates options with the default space for temporary files. */
    public DatabaseOptions(EngineOptions engine, KvOptions transactions, long trashMillis, String mount) {
        this(engine, transactions, trashMillis, mount, NokvConfig.defaults().jdbc().tempFileBytes());
    }

    /** Creates options with the default disk space for the column cache. */
    public DatabaseOptions(EngineOptions engine, KvOptions transactions, long trashMillis, String mount,
            long tempFileBytes) {
        this(engine, transactions, trashMillis, mount, tempFileBytes, NokvConfig.defaults().engine().columnFileBytes());
    }

    /** Creates options with the default settings of mounts. */
    public DatabaseOptions(EngineOptions engine, KvOptions transactions, long trashMillis, String mount,
            long tempFileBytes, long columnFileBytes) {
        this(engine, transactions, trashMillis, mount, tempFileBytes, columnFileBytes, Dialect.NOKV,
                NokvConfig.defaults().newMounts().defaults());
    }

    /** As configured. */
    public static DatabaseOptions of(NokvConfig config) {
        EngineOptions engine = EngineOptions.defaults().withMemtableBytes(config.engine().memtableBytes())
                .withBlockCacheBytes(fitting(config.engine().blockCacheBytes()))
                .withRowCacheBytes(config.engine().rowCacheBytes()).withPrefix(Family.WRITE, DIRECTORIES)
                .withMaxOpenFiles(DescriptorBudget.ofProcess().cachedFiles());
        return new DatabaseOptions(engine, KvOptions.defaults().withRetentionMillis(config.retentionMillis()),
                config.trashMillis(), config.mount(), config.jdbc().tempFileBytes(), config.engine().columnFileBytes(),
                config.jdbc().dialect() == null ? Dialect.NOKV : Dialect.POSTGRESQL, config.newMounts().defaults());
    }

    /** At most half of the heap that this process has, which may be less than that of the server that the sizes are for. */
    private static long fitting(long cacheBytes) {
        return Math.min(cacheBytes, Runtime.getRuntime().maxMemory() / 2);
    }

    /** For a store whose files are only borrowed: nothing is rewritten, and what is written is little. */
    static EngineOptions toLook(EngineOptions engine) {
        EngineOptions.Levels levels = engine.levels();
        return engine.withWalSegmentBytes(LOOKING_SEGMENT_BYTES)
                .withLevels(new EngineOptions.Levels(Integer.MAX_VALUE - 2, Integer.MAX_VALUE - 1, Integer.MAX_VALUE,
                        levels.immutableMemtables(), Long.MAX_VALUE, levels.ratio(), Long.MAX_VALUE,
                        levels.manifestBytes()))
                .withCompactions(engine.compactions().withQuietNanos(0));
    }

    /** The same, and {@code listener} hears what the store does. */
    public DatabaseOptions withListener(EngineListener listener) {
        return withEngine(engine.withListener(listener));
    }

    DatabaseOptions withEngine(EngineOptions other) {
        return new DatabaseOptions(other, transactions, trashMillis, mount, tempFileBytes, columnFileBytes,
                unboundDialect, newMounts);
    }

    /** Returns options for a server's store in {@code directory}: its files fit the size of the disk, and it has a reserve. */
    DatabaseOptions withDiskReserve(Path directory) {
        return new DatabaseOptions(engine.fittedTo(directory.toFile().getTotalSpace()).withDiskReserve(), transactions,
                trashMillis, mount, tempFileBytes, columnFileBytes, unboundDialect, newMounts);
    }

    DatabaseOptions withRetentionMillis(long millis) {
        return new DatabaseOptions(engine, transactions.withRetentionMillis(millis), trashMillis, mount, tempFileBytes,
                columnFileBytes, unboundDialect, newMounts);
    }

    DatabaseOptions withTrashMillis(long millis) {
        return new DatabaseOptions(engine, transactions, millis, mount, tempFileBytes, columnFileBytes, unboundDialect,
                newMounts);
    }

    /** Returns options for a command that must not migrate the SQL definitions of an earlier release. */
    DatabaseOptions keepingDefinitions() {
        return new DatabaseOptions(engine, transactions, trashMillis, mount, tempFileBytes, columnFileBytes, null,
                newMounts);
    }

    /** Returns options for a command that reads each block about once, so that the default block cache would only take memory. */
    public DatabaseOptions forOnePass() {
        return engine.blockCacheBytes() == EngineOptions.defaults().blockCacheBytes()
                ? withEngine(engine.withBlockCacheBytes(ONE_PASS_CACHE_BYTES))
                : this;
    }

    /** Returns options with which no background work resumes, no definition is migrated, and neither trash nor history is deleted. */
    public DatabaseOptions keepingTrash() {
        return withTrashMillis(Long.MAX_VALUE).withRetentionMillis(UNLIMITED_RETENTION_MILLIS).keepingDefinitions();
    }

    /** Of what works on the store. */
    public ExecutorOptions namespace() {
        int watchBytes = (int) Math.min(ExecutorOptions.DEFAULT.watchBytes(), Runtime.getRuntime().maxMemory() / 64);
        return ExecutorOptions.DEFAULT.withTrashMillis(trashMillis).withWatchBytes(watchBytes)
                .withColumnCache(columnCacheBytes(), ExecutorOptions.DEFAULT.columnPageRows());
    }

    /** Returns a third of the heap that the engine's caches, the memtables and the program leave, and at least a 32nd of the whole heap. */
    private long columnCacheBytes() {
        long heap = Runtime.getRuntime().maxMemory();
        long ofEngine = engine.blockCacheBytes() + engine.rowCacheBytes() + 4 * engine.memtableBytes();
        return Math.max(heap / 32, (heap - ofEngine - MemoryPlan.PROGRAM) / 3);
    }

    public static DatabaseOptions defaults() {
        return of(NokvConfig.defaults());
    }
}
