package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.Team;
import io.nokv.testing.team.TestBed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the isolation and the counts on which the tests of teams rely. */
@Tag(Tier.SYSTEM)
final class TestBedTest {
    /** Responds to each byte after it has sent that byte to all its arguments at once, and received their responses. */
    private static final String RELAY = """
            python3 -uc '
            import socket, sys
            peers = [socket.create_connection((host, 7000)) for host in sys.argv[1:]]
            server = socket.create_server(("", 7000))
            print("listening")
            client, _ = server.accept()
            while client.recv(1):
                [peer.send(b"x") for peer in peers]
                [peer.recv(1) for peer in peers]
                client.send(b"x")
            '\s""";

    @TempDir
    private Path directory;

    @Test
    void hostsAreIsolatedAndSequentialRoundTripsAreCounted() throws Exception {
        String accounts = Files.readString(Path.of("/etc/passwd"));
        ChildProcess client;
        try (TestBed bed = new TestBed(directory, Jvm.nokv().withClassPath(SourceTree.resolve("LICENSE").toString()))) {
            Host ada = bed.add("ada");
            bed.add("left").start(RELAY).awaitLine("listening");
            bed.add("right").start(RELAY).awaitLine("listening");
            Host leader = bed.add("leader");
            leader.start(RELAY + "10.0.0.2 10.0.0.3").awaitLine("listening");
            assertEquals("uid=61001(ada) gid=61001(ada) groups=61001(ada)\nada\n",
                    ada.run("id; ls /home; ip route show default"));
            assertNotEquals(0, ada.attempt("ls " + leader.home()).code());
            client = ada.start("exec 3<>/dev/tcp/10.0.0.4/7000; while read -r run; do"
                    + " for _ in 1 2 3; do printf x >&3; read -rn1 <&3; done; echo $run.; done");
            bed.network().setRoundTrip(Duration.ofMillis(20));
            AtomicInteger run = new AtomicInteger();
            int trips = Await.value("an undisturbed run", () -> bed.network().countRoundTrips(ada, () -> {
                client.say("run " + run.incrementAndGet());
                return client.awaitLine("run " + run + ".");
            }), count -> count <= 6);
            assertEquals(6, trips);
        }
        assertNotEquals(0, client.await());
        assertEquals(accounts, Files.readString(Path.of("/etc/passwd")));
    }

    @Tag(Tier.SLOW)
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void colleaguesHaveOnlyTheirGrants(int nodes) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Team team = Team.start(bed, nodes);
            team.ada().run("mkdir data; echo hello > data/file; nokv push data /shared/data --label v1");
            assertContains("hello", team.ben().run("nokv pull /shared/data data; cat data/file"));
            assertEquals(1, team.ben().attempt("nokv push data /ada/data --label v2").code());
        }
    }
}
