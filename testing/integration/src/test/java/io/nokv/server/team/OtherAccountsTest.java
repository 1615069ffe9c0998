package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a server without users denies its data to the other accounts of its machine. */
@Tag(Tier.SYSTEM)
final class OtherAccountsTest {
    private static final String REJECTED = "accepts only its own account";
    private static final String PSQL = "psql -h 127.0.0.1 -p 8432 -U any -d default -Atc ";

    private static Host.Result asBob(Host host, String command) throws IOException {
        Files.writeString(host.home().resolve("command"), command);
        var bob = host.startAsRoot(
                "c=$(cat command); cd /tmp; HOME=/tmp setpriv --reuid 7000 --regid 7000 --clear-groups bash -ec \"$c\"");
        return new Host.Result(bob.endInput(), bob.output(), bob.errors());
    }

    private static void assertRejected(Host host, String command) throws IOException {
        Host.Result result = asBob(host, command);
        assertNotEquals(0, result.code(), command);
        assertContains(REJECTED, result.out() + result.err());
    }

    @Test
    void onlyTheOwnerAndRootReachData(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            host.start("nokv server --data data").readyLine();
            assertEquals("1\n", host.run(PSQL + "'SELECT 1'"));
            assertEquals("1\n", host.runAsRoot(PSQL + "'SELECT 1'"));
            host.run(
                    "curl -fs http://127.0.0.1:9101/console/api/overview 'http://127.0.0.1:9101/debug/vars?names=true'");
            assertAll(() -> assertRejected(host, PSQL + "'SELECT 1'"),
                    () -> assertRejected(host, "nokv sql jdbc:nokv://127.0.0.1/default -e 'SELECT 1'"),
                    () -> assertRejected(host, "nokv mount list --addr 127.0.0.1:8090"),
                    () -> assertRejected(host, "curl -s --fail-with-body http://127.0.0.1:9101/console/api/overview"),
                    () -> assertEquals(22,
                            asBob(host, "curl -fs 'http://127.0.0.1:9101/debug/vars?names=true'").code()),
                    () -> assertEquals(0,
                            asBob(host, "for p in healthz readyz metrics; do curl -fs 127.0.0.1:9101/$p; done")
                                    .code()));
            host.run(PSQL + "\"CREATE USER bob SUPERUSER PASSWORD 'secret'\"");
            assertEquals("bob\n",
                    asBob(host, "PGPASSWORD=secret " + PSQL.replace("any", "bob") + "'SELECT current_user'").out());
        }
    }

    @Test
    void anInsecureServerAcceptsEveryAccount(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            host.start("nokv server --data data --insecure").readyLine();
            assertEquals("1\n", asBob(host, PSQL + "'SELECT 1'").out());
        }
    }

    @Test
    void theNodePortAcceptsOnlyTheOwnersNodes(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            host.start("nokv server --data one --cluster-address 127.0.0.1:7300").readyLine();
            host.start("nokv server --data two --cluster-address 127.0.0.1:7301 --join 127.0.0.1:7300"
                    + " --jdbc-port 0 --grpc-port 0 --http-port 0 --postgres-port 0").readyLine();
            assertContains("127.0.0.1:7301", host.run("nokv cluster status --addr 127.0.0.1:7300"));
            assertRejected(host, "nokv cluster status --addr 127.0.0.1:7300");
        }
    }

    @Test
    void aNewBlobStoreIsPrivateUnlessItsParentIsSharedWithAGroup(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            host.start("mkdir /tmp/blobs; NOKV_NEW_MOUNTS_BLOB_STORES=/tmp/blobs nokv server --data data").readyLine();
            assertEquals("700\n2750\n", host.run("""
                    chmod g+s /tmp/blobs
                    nokv mount register team --data data > /dev/null
                    stat -c %a /tmp/blobs/*
                    """));
        }
    }
}
