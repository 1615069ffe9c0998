package io.nokv.server.database;

import io.nokv.base.error.Closer;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.FormatMark;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.UndoneCommits;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.store.ChangeLog;
import io.nokv.lsm.Engine;
import io.nokv.lsm.vfs.RealVfs;
import java.nio.file.Path;
import java.util.function.Consumer;

/** The writer of a restored data directory, which must be empty or missing. An interrupted restore leaves no database, and can be repeated. */
public final class DirectoryRestore {
    private DirectoryRestore() {}

    /**
     * Checks that {@link #fromFiles} can use the files of a data directory with this layout.
     *
     * @throws NokvException UNSUPPORTED_VERSION if it cannot
     */
    public static void checkLayout(String layout) {
        DataDirectory.isOfNode(layout);
    }

    /**
     * Restores the directory of a single server from the files of an engine, which may be that of a node.
     *
     * @param layout the layout of the data directory that the files come from
     * @param version the version that the result shows; later watch cursors expire
     * @param store writes the files into {@link DataDirectory#ENGINE}, durably
     * @param rewind removes the commits after {@code version} from the engine, if it has any
     */
    public static void fromFiles(Path directory, String layout, Timestamp version, DatabaseOptions options,
            Consumer<Vfs> store, Consumer<Engine> rewind) {
        boolean isOfNode = DataDirectory.isOfNode(layout);
        fill(directory, layout, false, files -> {
            store.accept(files);
            if (isOfNode) {
                try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
                    StoppedNode.detach(DataDirectory.ENGINE, options.engine(),
                            new Ports(new SystemClock(), new SystemEntropy(), scheduler, files));
                }
            }
            writeRows(files, options, engine -> {
                rewind.accept(engine);
                UndoneCommits.purge(engine);
                if (version.isBefore(Timestamp.MAX)) {
                    ChangeLog.endAt(engine, version);
                }
                RestoreMarker.write(engine, false);
            });
        });
    }

    /** Restores the directory of a single server. {@code rows} writes into an empty engine, durably. */
    public static void fromRows(Path directory, String layout, DatabaseOptions options, Consumer<Engine> rows) {
        fromFiles(directory, layout, Timestamp.MAX, options,
                files -> writeRows(files, options, rows), _ -> {});
    }

    /**
     * Restores the directory of a cluster's node. {@code rows} writes its replicas, and {@code identity} writes its
     * other files.
     */
    public static void asNode(Path directory, String layout, DatabaseOptions options, Consumer<Engine> rows,
            Consumer<Vfs> identity) {
        fill(directory, layout, true, files -> {
            writeRows(files, options, rows);
            identity.accept(files);
        });
    }

    private static void fill(Path directory, String layout, boolean asNode, Consumer<Vfs> content) {
        FormatMark mark = DataDirectory.parseLayout(layout).migrated(asNode);
        Path absolute = LocalDatabases.prepare(directory);
        RealVfs files = new RealVfs(absolute);
        try (Closer locks = new Closer()) {
            DataDirectory.beginFilling(files, absolute.toString(), locks);
            content.accept(files);
            MigrationFile.set(files, MigrationFile.isEarlier(layout));
            DataDirectory.endFilling(files, mark);
        }
    }

    /** Opens the engine of a data directory for the duration of {@code rows}. */
    static void writeRows(Vfs files, DatabaseOptions options, Consumer<Engine> rows) {
        try (ThreadScheduler scheduler = new ThreadScheduler(Runtime.getRuntime().availableProcessors());
                Engine engine = Engine.open(DataDirectory.ENGINE,
                        LocalKv.optionsOf(options.engine(), new VersionFilter()),
                        new Ports(new SystemClock(), new SystemEntropy(), scheduler, files))) {
            rows.accept(engine);
        }
    }
}
