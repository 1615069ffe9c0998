package io.nokv.hadoop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commits of jobs by users with few rights. Ada and Ben may write /team, and Ada also /own. Uma has a uid. */
@Tag(Tier.SYSTEM)
class JobOutputTest {
    private static final String MOUNT = "jobs";
    private static final byte[] LARGE = new byte[10_000];

    private static TestDatabase database;

    @BeforeAll
    static void start(@TempDir java.nio.file.Path directory) throws IOException, SQLException {
        database = new TestDatabase(directory);
        database.createMount(MOUNT);
        assertTrue(database.client().mount(MOUNT).has(MountOption.PRIVATE_FILES));
        database.execute(MOUNT, "CREATE USER ada PASSWORD 'secret'", "CREATE USER ben PASSWORD 'secret'",
                "CREATE USER cy PASSWORD 'secret'", "CREATE USER uma PASSWORD 'secret'",
                "ALTER USER uma UID 1000 GID 1000",
                "INSERT INTO files (path, type, mode) VALUES ('/team', 'DIRECTORY', 511), ('/own', 'DIRECTORY', 493)",
                "GRANT ALL ON DIRECTORY '/team' TO ada, ben, uma", "GRANT ALL ON DIRECTORY '/own' TO ada");
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    private static Path path(String inMount) {
        return new Path(database.uri() + "/" + MOUNT + inMount);
    }

    private static FileSystem as(String user) throws IOException {
        return FileSystem.get(database.uri(), TestDatabase.configuration(user));
    }

    private static byte[] task(String user, String output, byte[] bytes, List<String> files) throws IOException {
        Path directory = JobOutput.newTaskDirectory(path(output), 1 << 20);
        try (FileSystem fileSystem = as(user)) {
            for (String file : files) {
                try (OutputStream out = fileSystem.create(new Path(directory, file))) {
                    out.write(bytes);
                }
                assertEquals(bytes.length, fileSystem.getFileStatus(new Path(directory, file)).getLen());
            }
            return JobOutput.finishTask(fileSystem, directory);
        }
    }

    private static long commit(String user, String output, boolean overwrites, List<byte[]> tasks) throws IOException {
        Configuration options = TestDatabase.configuration(user);
        options.setBoolean(JobOutput.MARKS_SUCCESS, false);
        try (JobOutput job = Objects.requireNonNull(JobOutput.open(path(output), options))) {
            if (overwrites) {
                job.replace("");
            }
            job.check(options);
            return job.commit(tasks, options);
        }
    }

    private static long write(String user, String output, boolean overwrites, String... files) throws IOException {
        return commit(user, output, overwrites, List.of(task(user, output, LARGE, List.of(files))));
    }

    private static List<String> files(String user, Path directory) throws IOException {
        List<String> found = new ArrayList<>();
        try (FileSystem fileSystem = as(user)) {
            for (RemoteIterator<LocatedFileStatus> all = fileSystem.listFiles(directory, true); all.hasNext();) {
                found.add(JobOutput.relative(directory, all.next().getPath()));
            }
        }
        return found.stream().sorted().toList();
    }

    private static Attributes stat(String inMount) {
        return database.client().stat(MOUNT, EntryPath.of(inMount), 0).entry().attributes();
    }

    @Test
    void anOverwriteKeepsAPrivateDirectoryPrivate() throws IOException {
        write("ada", "/team/private", false, "day=1/old");
        try (FileSystem ada = as("ada")) {
            ada.setPermission(path("/team/private"), new FsPermission((short) 0700));
            write("ada", "/team/private", true, "day=1/new");
            try (InputStream in = ada.open(path("/team/private/day=1/new"))) {
                assertArrayEquals(LARGE, in.readAllBytes());
            }
        }
        assertEquals(0700, stat("/team/private").mode());
        assertThrows(AccessControlException.class, () -> files("ben", path("/team/private")));
        assertThrows(AccessControlException.class, () -> write("ben", "/team/private", true, "intruder"));
        assertEquals(List.of("day=1/new"), files("ada", path("/team/private")));
        // The private directory is no obstacle to a job beside it.
        write("ben", "/team/beside/deep", false, "a");
    }

    @Test
    void aJobDoesNotEnterAColleaguesPrivatePartition() throws IOException {
        write("ada", "/team/mixed", false, "day=1/old");
        try (FileSystem ada = as("ada")) {
            ada.setPermission(path("/team/mixed/day=1"), new FsPermission((short) 0700));
        }
        assertThrows(AccessControlException.class, () -> write("ben", "/team/mixed", true, "day=0/new", "day=1/new"));
        assertEquals(List.of("day=1/old"), files("ada", path("/team/mixed")));
    }

    @Test
    void aUserOverwritesTheDirectoryOfHerGrantAndReadersKeepTheirs() throws IOException, SQLException {
        long first = write("ada", "/own", false, "day=1/old", "day=2/old");
        database.execute(MOUNT, "GRANT SELECT ON DIRECTORY '/own/day=1' TO cy");
        long second = write("ada", "/own", true, "day=1/new");
        assertEquals(List.of("new"), files("cy", path("/own/day=1")));
        for (long version : List.of(first, second - 1)) {
            assertEquals(List.of("day=1/old", "day=2/old"), files("ada", path("@" + version + "/own")));
        }
        assertEquals(List.of("day=1/new"), files("ada", path("@" + second + "/own")));
        assertTrue(database.client().readDir(MOUNT, Namespace.TRASH_INODE, null, 100, 0).items().size() >= 2);
        assertThrows(AccessControlException.class, () -> commit("cy", "/own/day=1", true, List.of()));
        assertThrows(AccessControlException.class, () -> write("ben", "/own", true, "a"));
    }

    @Test
    void aJobCommitsToADirectoryThatWasDeletedAndCreatedAgain() throws IOException {
        write("ada", "/team/again", false, "old");
        Configuration options = TestDatabase.configuration("ada");
        try (FileSystem fileSystem = as("ada");
                JobOutput job = Objects.requireNonNull(JobOutput.open(path("/team/again"), options))) {
            job.check(options);
            byte[] task = task("ada", "/team/again", LARGE, List.of("late"));
            assertTrue(fileSystem.delete(path("/team/again"), true));
            write("ada", "/team/again", false, "new");
            job.commit(List.of(task), options);
        }
        assertEquals(List.of("_SUCCESS", "late", "new"), files("ada", path("/team/again")));
    }

    @Test
    void aUserWithAUidNeedsThePermissionsOfLinux() throws IOException {
        write("uma", "/team/uma", false, "day=1/old", "day=2/old");
        write("uma", "/team/uma", true, "day=1/new");
        assertEquals(List.of("day=1/new"), files("uma", path("/team/uma")));
        assertEquals(1000, stat("/team/uma/day=1/new").uid());
        write("ada", "/team/closed", false, "old");
        assertThrows(AccessControlException.class, () -> write("uma", "/team/closed", true, "new"));
        assertThrows(AccessControlException.class, () -> write("uma", "/team/closed", false, "new"));
    }

    @Test
    void aJobOverItsQuotaChangesNothingAndReleasesItsUploads() throws IOException {
        write("ada", "/team/limited", false, "old1", "old2");
        database.client().setQuota(MOUNT, stat("/team/limited").inode(), 25_000, 0);
        write("ada", "/team/limited", true, "new1", "new2");
        List<byte[]> tasks = List.of(task("ada", "/team/limited", LARGE, List.of("more")));
        assertTrue(String.valueOf(assertThrows(IOException.class, () -> commit("ada", "/team/limited", false, tasks))
                .getMessage()).contains("QUOTA_EXCEEDED"));
        assertEquals(List.of("new1", "new2"), files("ada", path("/team/limited")));

        List<BlobId> blobs = TaskFiles.blobsOf(TaskFiles.decode(tasks.getFirst())).getFirst();
        List<BlobState> leased = database.client().contents().blobStates(MOUNT, blobs);
        try (JobOutput job = Objects
                .requireNonNull(JobOutput.open(path("/team/limited"), TestDatabase.configuration("ada")))) {
            job.abort(tasks);
        }
        assertEquals(List.of(BlobState.UPLOADING), leased);
        assertTrue(List.of(BlobState.RELEASED, BlobState.UNKNOWN)
                .containsAll(database.client().contents().blobStates(MOUNT, blobs)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void concurrentAppendsAllSucceedAndOverwritesNeverMix(boolean overwrites) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int round = 0; round < 5; round++) {
                String output = "/team/race-" + overwrites + round;
                List<Future<Long>> jobs = new ArrayList<>();
                for (String job : List.of("a", "b", "c")) {
                    jobs.add(threads.submit(() -> write("ada", output, overwrites, job + "/own", "both/" + job)));
                }
                List<Long> versions = new ArrayList<>();
                for (Future<Long> job : jobs) {
                    versions.add(job.get());
                }
                String last = List.of("a", "b", "c").get(versions.indexOf(versions.stream().reduce(0L, Math::max)));
                assertEquals(
                        (overwrites ? List.of(last) : List.of("a", "b", "c")).stream()
                                .flatMap(job -> List.of(job + "/own", "both/" + job).stream()).sorted().toList(),
                        files("ada", path(output)));
            }
        }
    }

    /** With {@code --all}, the job has 100,000 files. */
    @Test
    void aLargeOverwriteIsOneCommit() throws IOException {
        int count = Integer.getInteger("nokv.files", Tier.size(6_000, 100_000));
        long before = 0;
        for (String job : List.of("old", "new")) {
            long version = commit("ada", "/team/large", true, List.of(task("ada", "/team/large", new byte[8],
                    IntStream.range(0, count).mapToObj(i -> "day=" + i % 500 + "/" + job + i).toList())));
            if (before != 0) {
                for (long at : List.of(version - 1, version)) {
                    List<String> files = files("ada", path("@" + at + "/team/large"));
                    assertEquals(count, files.size());
                    assertTrue(files.stream().allMatch(file -> file.contains(at == version ? "/new" : "/old")));
                }
            }
            before = version;
        }
    }
}
