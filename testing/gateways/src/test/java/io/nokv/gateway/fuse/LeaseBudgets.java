package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Budgets of calls for the programs of an ordinary user on a mount with its defaults, per file that is seven names deep. */
final class LeaseBudgets {
    private static final int DIRECTORIES = 8;
    private static final int FILES = 20 * DIRECTORIES;
    private static final String AS_USER = "setpriv --reuid 7 --regid 7 --clear-groups";

    /** The calls of the latest {@link #count}, by method. */
    final Map<String, Integer> calls = new ConcurrentHashMap<>();
    private final Path scratch;
    private final NamespaceClient client;

    static void requireTools() {
        TestMount.assumeMountable();
        Tools.require("git", Files.isExecutable(Path.of("/usr/bin/git")));
        Tools.require("python3", Files.isExecutable(Path.of("/usr/bin/python3")));
    }

    /** Gives the mount a blob store, and creates the source files, their archive and their repository in {@code scratch}. */
    LeaseBudgets(Path scratch, NamespaceClient client) throws IOException, InterruptedException {
        this.scratch = scratch;
        this.client = client;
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

    void run(String prefix, String script) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("bash", "-c", "exec " + prefix + " bash -ec \"$0\"",
                "umask 022; " + script).directory(scratch.toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("GIT_") || name.startsWith("XDG_"));
        command.environment().put("HOME", scratch.resolve("source").toString());
        ChildProcess.run(command);
    }

    TestMount mount(boolean leases) throws IOException {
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
    int count(String script) throws IOException, InterruptedException {
        calls.clear();
        long start = System.nanoTime();
        run(AS_USER, "cd mounted; " + script);
        Map<String, Integer> made = new TreeMap<>(calls);
        int ticks = 2 + (int) (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) / 200);
        return made.values().stream().mapToInt(Integer::intValue).sum() - Math.min(ticks, made.getOrDefault("close", 0))
                - Math.min(ticks, made.getOrDefault("poll", 0));
    }

    void check(String script, double maxCallsPerFile) throws IOException, InterruptedException {
        double perFile = (double) count(script) / FILES;
        String cost = "%.2f calls for each file %s: %s".formatted(perFile, new TreeMap<>(calls), script);
        System.out.println(cost);
        assertTrue(perFile <= maxCallsPerFile, cost);
    }

    void checkOrdinaryPrograms(boolean hasAcl) throws Exception {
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
}
