package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mount as a long-running process: its start by mount(8), its memory and its metrics. */
@Tag(Tier.SYSTEM)
class MountProcessTest {
    @TempDir
    static Path scratch;
    private static LocalServer server;
    private static NamespaceClient client;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        server = LocalServer.start(scratch.resolve("data"));
        client = server.connect();
        install();
        client.contents().setStorage(MOUNT, MountStorage.NONE
                .withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()).withInlineBytes(4_096));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            client.close();
            server.close();
        }
    }

    /** Installs the launcher as a package does, with the classes of this test. */
    private static void install() throws IOException {
        Path root = Files.createDirectory(scratch.resolve("installed")).toRealPath();
        Files.writeString(Files.createDirectory(root.resolve("lib")).resolve("class-path"),
                Stream.of(Jvm.nokv().classPath().split(":")).map(entry -> Path.of(entry).toAbsolutePath())
                        .filter(Files::exists)
                        .map(entry -> root.relativize(entry).toString()).collect(Collectors.joining(":")));
        Files.createSymbolicLink(scratch.resolve("mount.fuse.nokv"),
                Files.copy(SourceTree.resolve("nokv"), Files.createDirectory(root.resolve("bin")).resolve("nokv")));
    }

    /** Calls the helper as mount(8) does, and returns its output. */
    private static String mount(int exitCode, Path directory, String options) throws Exception {
        Process helper = startHelper(directory, options + ",addr=" + server.grpcAddress());
        String output = new String(helper.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exitCode, helper.waitFor(), output);
        return output;
    }

    @Test
    void theHelperOfFstabMountsAgainAfterACrash() throws Exception {
        Path mounted = Files.createDirectory(scratch.resolve("from fstab"));
        try {
            assertTrue(mount(1, mounted, "noexec").contains("'noexec' is not supported"));
            assertTrue(mount(32, mounted, "memory=1M").contains("--memory must be at least 512M"));
            mount(0, mounted, "rw,allow_other,default_permissions,memory=512M,name-cache=1s");
            Path file = Files.writeString(mounted.resolve("f"), "kept");
            assertTrue(mount(32, mounted, "rw").contains("already mounted"));
            long pid = Long.parseLong(client.sessions(MOUNT).getLast().client().replace("fuse, process ", ""));
            assertTrue(Files.readString(Path.of("/proc/" + pid + "/cmdline")).contains("-Xmx" + (243 << 20)));
            assertEquals(pid, Linux.call("getsid", pid));
            Linux.call("kill", pid, 9);
            Await.until("the crash", () -> Linux.call("statfs", mounted.toString(), new byte[256]) == -Errno.ENOTCONN);

            mount(0, mounted, "ro");
            assertEquals("kept", Files.readString(file));
            assertEquals(-Errno.EROFS, Linux.call("unlink", file.toString()));
        } finally {
            Linux.call("umount2", mounted.toString(), 2);
        }
        assertArrayEquals(new String[0], mounted.toFile().list());
    }

    @Test
    void theMountOfAJobOutlivesItsProgramAtSigterm() throws Exception {
        Path mounted = Files.createDirectory(scratch.resolve("job"));
        Path trainer = Files.writeString(scratch.resolve("trainer"), """
                trap 'saves=$((saves + 1))' TERM
                echo started
                until [ -n "$saves" ]; do read -rt 0.1; done
                read -rt 2
                mkdir -p job/checkpoints && printf "%${saves}s" >"job/checkpoints/$1" && exit 7
                """);
        // The first signal reaches all processes of the job, and the second only the command.
        for (String target : List.of("-", "")) {
            Process job = start(new ProcessBuilder("setsid", "bash", "installed/bin/nokv", "fuse", "job", "--addr",
                    server.grpcAddress(), "--run", "bash", trainer.toString(), "last" + target)
                    .directory(scratch.toFile()));
            try {
                assertTrue(job.inputReader().lines().anyMatch("started"::equals));
                Linux.call("kill", Long.parseLong(target + job.pid()), 15);
                assertEquals(7, job.waitFor());
            } finally {
                job.descendants().forEach(ProcessHandle::destroyForcibly);
                job.destroyForcibly();
            }
            assertFalse(FuseMount.isMountedOn(mounted));
            assertArrayEquals(new String[0], mounted.toFile().list());
            assertEquals(1,
                    client.stat(MOUNT, EntryPath.of("/checkpoints/last" + target), 0).entry().attributes().size(),
                    "the number of signals");
        }
    }

    @Test
    void aMountInTheBackgroundKeepsNoLockOfItsCallerAndIsNotStacked() throws Exception {
        Path mounted = Files.createDirectory(scratch.resolve("once"));
        ProcessBuilder command = new ProcessBuilder("bash", "-ec", """
                serve=(bash installed/bin/nokv fuse --addr "$0" --background --log once.log once)
                flock once.lock "${serve[@]}"
                flock -n once.lock echo unlocked
                "${serve[@]}" || echo "exit code $?"
                """, server.grpcAddress()).directory(scratch.toFile());
        try {
            Process script = start(command);
            String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, script.waitFor(), output);
            assertTrue(output.matches("(?s).*mounted on once\nunlocked\n.*already mounted on once.*exit code 2\n"),
                    output);
        } finally {
            Linux.call("umount2", mounted.toString(), 2);
        }
    }

    @Test
    void servesADescriptorThatAnotherProgramHasMounted() throws Exception {
        Path mounted = Files.createDirectory(scratch.resolve("descriptor"));
        client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("served"), NewInode.file(0644)),
                null);
        ProcessBuilder command = new ProcessBuilder("bash", "-ec", """
                serve() { bash installed/bin/nokv fuse --addr "$0" --read-only --background --log descriptor.log "$1"; }
                exec 3<>/dev/fuse
                serve /dev/fd/3 || echo "exit code $?"
                mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 test descriptor
                serve /dev/fd/3
                exec 3>&-
                ls descriptor/served
                touch descriptor/served || true
                """, server.grpcAddress()).directory(scratch.toFile());
        try {
            Process script = start(command);
            String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, script.waitFor(), output);
            assertTrue(output.matches("(?s).*no file system is mounted.*exit code 2\n.*mounted on /dev/fd/3.*"
                    + "descriptor/served\n.*Read-only file system\n"), output);
        } finally {
            Linux.call("umount2", mounted.toString(), 2);
        }
    }

    @Test
    void cachedInodesStayWithinTheBudgetAndRequestsAreMeasured() throws Exception {
        int files = 13_000;
        client.registerMount("many");
        client.contents().setStorage("many",
                MountStorage.NONE.withBlobStore(Files.createDirectory(scratch.resolve("unused")).toString()));
        for (int i = 0; i < files; i += 100) {
            List<Operation> steps = new ArrayList<>(List.of(
                    new Mutation.Create("many", Namespace.ROOT_INODE, FileName.of("d" + i), NewInode.directory(0755))));
            for (int j = 0; j < 100; j++) {
                steps.add(new Mutation.Create("many", Mutation.resultOf(0), FileName.of("f" + j), NewInode.file(0644)));
            }
            client.transact(steps, null);
        }
        Path mounted = Files.createDirectory(scratch.resolve("many"));
        String address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        try (ChildProcess fuse = new ChildProcess(
                Jvm.nokv().with("-Xmx40m").command("fuse", mounted.toString(), "--mount", "many",
                        "--addr", server.grpcAddress(), "--name-cache", "1h", "--metrics", address),
                scratch.resolve("many.log"))) {
            fuse.awaitLine("mounted on ");
            URI metrics = URI.create("http://" + address + "/metrics");
            try (Stream<Path> all = Files.find(mounted, 2, (_, attributes) -> attributes.isRegularFile())) {
                assertEquals(files, all.count());
            }
            Await.value("the eviction", () -> value(metrics, "inodes "), inodes -> inodes <= 10_240);
            assertTrue(value(metrics, "requests_total{operation=\"readdir\",outcome=\"OK\"} ") >= 130);
            assertEquals(0, value(metrics, "dropped_writes_total "));
            fuse.terminate();
        } finally {
            Linux.call("umount2", mounted.toString(), 2);
        }
    }

    private static double value(URI metrics, String name) throws IOException {
        String prefix = "nokv_gateway_" + name;
        try (InputStream in = metrics.toURL().openStream()) {
            return Double.parseDouble(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.startsWith(prefix)).findFirst().orElseThrow().substring(prefix.length()));
        }
    }

    private static Process startHelper(Path directory, String options) throws IOException {
        return start(new ProcessBuilder(scratch.resolve("mount.fuse.nokv").toString(), "nokv:" + MOUNT,
                directory.toString(), "-n", "-o", options + ",_netdev,log=" + scratch.resolve("helper.log")));
    }

    private static Process start(ProcessBuilder command) throws IOException {
        command.environment()
                .putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "NOKV_AOT", "off", "LC_ALL", "C"));
        command.environment().remove("NOKV_JAVA_OPTS");
        return command.redirectErrorStream(true).start();
    }

    /** Autofs blocks every other process group that accesses the mount point. */
    @Test
    void theProcessStaysInTheGroupOfItsCallerUntilItHasMounted() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout(120_000);
            Process helper = startHelper(Files.createDirectory(scratch.resolve("automount")),
                    "addr=127.0.0.1:" + silent.getLocalPort());
            try (Socket _ = silent.accept()) {
                assertEquals(List.of(Linux.call("getpgid", 0)),
                        helper.children().map(child -> Linux.call("getpgid", child.pid())).toList());
            } finally {
                helper.destroy();
                helper.waitFor();
            }
        }
    }
}
