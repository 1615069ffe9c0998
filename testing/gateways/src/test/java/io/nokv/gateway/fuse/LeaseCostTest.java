package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Budgets of calls for the programs of an ordinary user on a mount with its defaults, per file that is seven names deep. */
@Tag(Tier.SYSTEM)
class LeaseCostTest {
    private static final int DIRECTORIES = 8;
    private static final int FILES = 20 * DIRECTORIES;
    private static final String AS_USER = "setpriv --reuid 7 --regid 7 --clear-groups";

    @TempDir
    static Path scratch;
    private static LocalServer server;
    private static NamespaceClient client;

    private final Map<String, Integer> calls = new ConcurrentHashMap<>();

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        TestMount.assumeMountable();
        Tools.require("git", Files.isExecutable(Path.of("/usr/bin/git")));
        Tools.require("python3", Files.isExecutable(Path.of("/usr/bin/python3")));
        server = LocalServer.start(scratch.resolve("data"));
        client = server.connect();
        client.contents().setStorage(MOUNT, MountStorage.NONE
                .withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()).withInlineBytes(4_096));
        run("", """
                chmod 755 .; mkdir -p source/src/library; cd source/src/library
                for d in $(seq %d); do
                    mkdir d$d; echo "from . import d$d" >>__init__.py
                    for f in {1..19}; do
                        echo "value = '$d $f $(printf %%1000s)'" >d$d/f$f.py; echo "from . import f$f" >>d$d/__init__.py
                    done
                done
                cd ../..; tar -cf ../files.tar src
                git init -q; git add src; git -c user.name=a -c user.email=a@example.com commit -qm files
                chown -R 7:7 .
                """.formatted(DIRECTORIES));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            client.close();
            server.close();
        }
    }

    private static void run(String prefix, String script) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("bash", "-c", "exec " + prefix + " bash -ec \"$0\"",
                "umask 022; " + script).directory(scratch.toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("GIT_") || name.startsWith("XDG_"));
        command.environment().put("HOME", scratch.resolve("source").toString());
        ChildProcess.run(command);
    }

    private TestMount mount(boolean leases) throws IOException {
        return TestMount.on(scratch.resolve("mounted"), ObservedClient.of(client, (method, arguments) -> {
            boolean isPoll = method.equals("renewDirectoryLeases")
                    && ((DirectoryLease.Renewal) arguments[1]).waitMillis() > 0;
            if (!MountCostTest.PERIODIC.contains(method)) {
                calls.merge(isPoll ? "poll" : ObservedClient.isClose(method, arguments) ? "close" : method, 1,
                        Integer::sum);
            }
        }), new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE, leases), Protocol.ALL_FEATURES);
    }

    /** Returns the calls of a script. Those of timers count only beyond one batch of closes and one renewal in 200 ms. */
    private int count(String script) throws IOException, InterruptedException {
        calls.clear();
        long start = System.nanoTime();
        run(AS_USER, "cd mounted; " + script);
        Map<String, Integer> made = new TreeMap<>(calls);
        int ticks = 2 + (int) (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) / 200);
        return made.values().stream().mapToInt(Integer::intValue).sum() - Math.min(ticks, made.getOrDefault("close", 0))
                - Math.min(ticks, made.getOrDefault("poll", 0));
    }

    private void check(String script, double maxCallsPerFile) throws IOException, InterruptedException {
        double perFile = (double) count(script) / FILES;
        String cost = "%.2f calls for each file %s: %s".formatted(perFile, new TreeMap<>(calls), script);
        System.out.println(cost);
        assertTrue(perFile <= maxCallsPerFile, cost);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ordinaryPrograms(boolean hasAcl) throws Exception {
        String team = hasAcl ? "acl" : "plain";
        String home = team + "/ada";
        String python = "/usr/bin/python3 -I -c 'import sys; sys.path.insert(0, \"" + home
                + "/unpacked/src\"); import library'";
        String read = "find " + home + "/unpacked -name '*.py' -exec cat {} + >/dev/null";
        try (TestMount _ = mount(true)) {
            run("", "mkdir -m 777 mounted/" + team);
            if (hasAcl) {
                byte[] acl = MountAclsTest.ACL.clone();
                acl[14] = 7; // The named user and the mask get rwx.
                acl[30] = 7;
                for (Object name : new Object[]{PosixAcl.ACCESS, PosixAcl.DEFAULT}) {
                    assertEquals(0,
                            Linux.call("setxattr", scratch.resolve("mounted/" + team).toString(), name.toString(),
                                    acl, acl.length, 0));
                }
            }
            run("", "mkdir -m 777 mounted/" + home);
            run(AS_USER, "mkdir mounted/" + home + "/unpacked");
            check("tar -xf ../files.tar -C " + home + "/unpacked", 3);
            check("ls -lR " + home + "/unpacked >/dev/null", 0.2);
            check("git clone -q --no-local ../source " + home + "/cloned", 5);
            // Git reads the files that are as new as its index until it has written that again.
            run(AS_USER, "cd mounted; touch -d 'next minute' " + home + "/cloned/.git/index; " + python);
        }
        QuietDirectories.await(client);
        try (TestMount _ = mount(true)) {
            check("git -C " + home + "/cloned --no-optional-locks status --short", 0.5);
            check("ls -lR " + home + "/unpacked >/dev/null", 0.2);
            check(python, 4);
            count(read);
            check(read, 1.5);
            check("rm -r " + home + "/cloned/src", 1.3);
        }
    }

    @Test
    void aBusyDirectoryCostsNoMoreThanWithoutLeases() throws Exception {
        Map<Boolean, Integer> costs = new TreeMap<>();
        for (boolean leases : new boolean[]{false, true}) {
            try (TestMount _ = mount(leases)) {
                run("", "mkdir -p mounted/busy; touch mounted/busy/file");
                long busy = client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("busy"), 0).inode();
                int total = 0;
                for (int round = 0; round < 10; round++) {
                    for (long directory : new long[]{Namespace.ROOT_INODE, busy}) {
                        client.apply(new Mutation.Create(MOUNT, directory, FileName.of("f" + leases + round),
                                NewInode.file(0644)), null);
                    }
                    count("for i in {1..20}; do test -e busy/file; done");
                    total += calls.getOrDefault("lookup", 0) + calls.getOrDefault("leaseDirectory", 0);
                }
                costs.put(leases, total);
            }
        }
        assertEquals(400, costs.get(false));
        assertTrue(costs.get(true) <= 400, costs.toString());
    }
}
