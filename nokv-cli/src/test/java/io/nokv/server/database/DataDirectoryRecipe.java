package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.fsck.FsckReport;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.CapturedRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * A small data directory with something of everything: two mounts, directories, a hard link, a quota, a snapshot of what was deleted
 * afterwards, rows in tables, in value files and in the log only, and no orderly end. What is checked is what was written, whichever
 * version of the program did it.
 */
public final class DataDirectoryRecipe {
    private static final int LARGE_VALUES = 5;

    private DataDirectoryRecipe() {}

    /** Writes the directory of the present format as a zip file: the argument is its name. With a second one, a backup of it. */
    public static void main(String[] arguments) throws Exception {
        Path work = Files.createTempDirectory("recipe");
        write(work.resolve("data"), work.resolve("copy"));
        Path packed = work.resolve(arguments.length == 1 ? "copy" : "backup");
        if (arguments.length > 1) {
            CapturedRun.of("backup", packed.toString(), "--data", work.resolve("copy").toString()).expect(0);
        }
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            for (Path file : files(packed)) {
                out.putNextEntry(new ZipEntry(packed.relativize(file).toString()));
                Files.copy(file, out);
                out.closeEntry();
            }
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** Makes a database in {@code directory}; {@code copy} is what a killed process would have left. */
    static void write(Path directory, Path copy) throws Exception {
        run(directory, "INSERT INTO nokv.mounts (mount) VALUES ('second')",
                "INSERT INTO nokv.entries (mount, parent, name, type) VALUES ('default', 16777216, 'run', 'DIRECTORY')",
                "INSERT INTO nokv.entries (mount, parent, name, size) VALUES ('default', INODE_OF('/run'), 'weights', 4096)",
                "INSERT INTO nokv.entries (mount, parent, name, size) VALUES ('default', INODE_OF('/run'), 'lost', 7)",
                "INSERT INTO nokv.entries (mount, parent, name, size) VALUES ('second', 16777216, 'small', 900)",
                "INSERT INTO nokv.quotas (mount, limit_bytes, limit_inodes) VALUES ('second', 1000, 10)",
                "SELECT * FROM TABLE(SNAPSHOT_SUBTREE('/run', label => 'before'))");
        intoTables(directory);
        try (Connection open = DriverManager.getConnection("jdbc:nokv:file:" + directory);
                Statement statement = open.createStatement()) {
            statement.execute("INSERT INTO nokv.dentries (mount, parent, name, inode) "
                    + "VALUES ('default', 16777216, 'latest', INODE_OF('/run/weights'))");
            statement.execute(
                    "DELETE FROM nokv.entries WHERE mount = 'default' AND parent = INODE_OF('/run') AND name = 'lost'");
            for (Path file : files(directory)) {
                Path target = copy.resolve(directory.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    private static void run(Path directory, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + directory);
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Flushes, so that the rows are in tables; with them some whose values go to a value file, as no row of a namespace does. */
    private static void intoTables(Path directory) {
        withEngine(directory, engine -> {
            for (int i = 0; i < LARGE_VALUES; i++) {
                engine.write(new WriteBatch().put(Family.DEFAULT, key(i), value(i)), Durability.FSYNC);
            }
            engine.flush();
        });
    }

    private static byte[] key(int i) {
        return ("large/" + i).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] value(int i) {
        byte[] value = new byte[5_000];
        new Random(i).nextBytes(value);
        return value;
    }

    private static void withEngine(Path directory, Consumer<Engine> action) {
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Engine engine = Engine.open("engine", EngineOptions.defaults(), new Ports(new SystemClock(),
                        new SystemEntropy(), scheduler, new RealVfs(directory)))) {
            action.accept(engine);
        }
    }

    /** Makes {@code directory} what a program wrote when {@code format} was the present one. */
    public static void unpack(String format, Path directory) throws IOException {
        int files = 0;
        try (InputStream packed = DataDirectoryRecipe.class.getResourceAsStream("/formats/" + format + ".zip");
                ZipInputStream in = new ZipInputStream(packed)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path target = directory.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(in, target);
                files++;
            }
        }
        assertTrue(files > 4, files + " files");
    }

    /** Compares what the namespace behind {@code url} has with what was written. */
    public static void checkNamespace(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            assertEquals(List.of("default 16777216 latest FILE 4096 2", "default 16777216 run DIRECTORY 0 2",
                    "default 33554432 weights FILE 4096 2", "second 16777216 small FILE 900 1"),
                    answer(connection, "SELECT mount, parent, name, type, size, link_count FROM entries "
                            + "WHERE mount IN ('default', 'second') ORDER BY mount, parent, name"));
            assertEquals(List.of("1000 10 900 1"), answer(connection, "SELECT limit_bytes, limit_inodes, used_bytes, "
                    + "used_inodes FROM quotas WHERE mount = 'second'"));
            assertEquals(List.of("before /run/lost", "before /run/weights"),
                    answer(connection, "SELECT s.label, t.path "
                            + "FROM snapshots s, LATERAL TABLE(SUBTREE('/run', snapshot => s.read_version)) t "
                            + "WHERE s.mount = 'default' ORDER BY t.path"));
        }
    }

    /** Opens {@code directory} and compares all that was written. */
    static void check(Path directory) throws SQLException {
        checkNamespace("jdbc:nokv:file:" + directory);
        try (Database database = Database.open(directory, DatabaseOptions.defaults())) {
            FsckReport report = database.check(finding -> fail(finding.toString()));
            assertTrue(report.clean(), report::toString);
        }
        withEngine(directory, engine -> {
            for (int i = 0; i < LARGE_VALUES; i++) {
                assertArrayEquals(value(i), engine.get(Family.DEFAULT, key(i), null));
            }
            assertEquals(LARGE_VALUES, engine.valueFiles().stream().mapToLong(EngineStats.ValueFile::values).sum());
            engine.verify();
        });
    }

    private static List<String> answer(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
            List<String> answer = new ArrayList<>();
            while (rows.next()) {
                StringJoiner row = new StringJoiner(" ");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    row.add(rows.getString(i));
                }
                answer.add(row.toString());
            }
            return answer;
        }
    }
}
