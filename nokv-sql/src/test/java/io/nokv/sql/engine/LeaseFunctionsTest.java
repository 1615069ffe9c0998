package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.api.VersionLeases;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The limits, privileges, expiry and staging tables of leases. {@code VersionHoldsTest} checks that they keep their versions. */
final class LeaseFunctionsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    private SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions("m", user, user, ZoneOffset.UTC));
    }

    private void pass(Duration time) {
        sql.fs.clock.passMillis(time.toMillis());
        // A new leader checks all leases at once.
        sql.fs.reopen();
        sql.fs.awaitBackground();
    }

    private VersionLeases leases() {
        return sql.fs.namespace().versionLeases();
    }

    private List<String> tables() {
        try (NamespaceView view = sql.fs.namespace().view(0)) {
            return view.tables("m").list().stream().map(StoredTable::name).toList();
        }
    }

    @Test
    void aReaderManagesOnlyItsOwnLeasesAndASuperuserAll() {
        Stream.of("INSERT INTO files (path) VALUES ('/a/b')", "CREATE USER root SUPERUSER", "CREATE USER ada",
                "CREATE USER bob", "GRANT SELECT ON DIRECTORY '/a' TO ada", "GRANT ALL ON MOUNT m TO bob")
                .forEach(sql::update);
        try (SqlSession ada = login("ada"); SqlSession bob = login("bob"); SqlSession root = login("root")) {
            Object id = sql.rows(ada, "SELECT lease FROM ACQUIRE_LEASE(INTERVAL '1' MINUTE, 'job 1')").getFirst()
                    .getFirst();
            assertEquals(List.of(), sql.rows(bob, "SELECT * FROM LEASES()"));
            assertEquals("NSENT", sql.failure(bob, "SELECT * FROM END_LEASE('m', ?)", id).sqlState());
            assertEquals("NSENT", sql.failure(bob, "SELECT * FROM RENEW_LEASE('m', ?)", id).sqlState());
            assertEquals(1, sql.rows(ada, "SELECT * FROM RENEW_LEASE('m', ?)", id).size());
            assertEquals(List.of(List.of("ada", "job 1")),
                    sql.rows(root,
                            "SELECT e.user_name, e.holder FROM LEASES() l, LATERAL END_LEASE(l.mount, l.lease) e"));
            assertEquals("NSENT", sql.failure(ada, "SELECT * FROM RENEW_LEASE('m', ?)", id).sqlState());

            VersionLeases ofAda = new AccessControl(sql.fs.namespace(), false).as("ada").versionLeases();
            assertEquals(VersionLease.MAX_PER_USER, IntStream.range(0, VersionLease.MAX_PER_USER)
                    .mapToLong(_ -> ofAda.acquire("m", 0, 60_000, "").id()).distinct().count());
            assertEquals("54000", sql.failure(ada, "SELECT * FROM ACQUIRE_LEASE(60)").sqlState());
            assertEquals(1, sql.rows(bob, "SELECT * FROM ACQUIRE_LEASE(60)").size());
        }
    }

    @Test
    void aLeaseEndsWithoutRenewalsAndAtItsDeadline() {
        VersionLease renewed = leases().acquire("m", 0, VersionLease.MAX_TTL_MILLIS, "renewed");
        leases().acquire("m", 0, 60_000, "abandoned");
        for (int i = 0; i < 28; i++) {
            pass(Duration.ofMinutes(50));
            assertEquals(List.of(leases().renew("m", renewed.id())), leases().list("m"));
        }
        pass(Duration.ofMinutes(41));
        assertEquals(List.of(), leases().list("m"));
    }

    @Test
    void theEndOfALeaseDropsItsStagingTable() {
        VersionLease ended = leases().acquire("m", 0, 60_000, "");
        VersionLease expired = leases().acquire("m", 0, 60_000, "");
        VersionLease published = leases().acquire("m", 0, 60_000, "");
        Stream.of(ended.stagingTable(), expired.stagingTable(), published.stagingTable(), "nokv_staged_mine")
                .forEach(name -> sql.update("CREATE TABLE " + name + " AS SELECT * FROM generate_series(1, 100)"));
        sql.update("ALTER TABLE " + published.stagingTable() + " RENAME TO result");
        leases().end("m", ended.id());
        sql.fs.awaitBackground();
        assertEquals(List.of(expired.stagingTable(), "nokv_staged_mine", "result"), tables());
        pass(Duration.ofSeconds(61));
        assertEquals(List.of("nokv_staged_mine", "result"), tables());
        assertEquals(List.of(), Fsck.findings(sql.fs.runner.latest(), 10));
    }

    @Test
    void aStagingTableIsPartOfNoForeignKey() {
        String staging = (String) sql.value("SELECT staging_table FROM ACQUIRE_LEASE(60)");
        sql.update("CREATE TABLE parent (id int PRIMARY KEY)");
        assertEquals("0A000", sql.state("CREATE TABLE " + staging + " (id int REFERENCES parent)"));
        sql.update("CREATE TABLE " + staging + " (id int PRIMARY KEY)");
        assertEquals("0A000", sql.state("CREATE TABLE child (id int REFERENCES " + staging + ")"));
    }

    @Test
    void theVersionCanBeALabelAndBadArgumentsAreRejected() {
        Object version = sql.value("SELECT read_version FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        assertEquals(version, sql.value("SELECT read_version FROM ACQUIRE_LEASE('1 minute', snapshot => 'v1')"));
        assertEquals(List.of("22023", "22023", "22004", "22023", "NSSNF", "NSENT"),
                Stream.of("ACQUIRE_LEASE(0)", "ACQUIRE_LEASE(3601)", "ACQUIRE_LEASE(NULL)",
                        "ACQUIRE_LEASE(9, repeat('x', 257))",
                        "ACQUIRE_LEASE(9, snapshot => 'v2')", "END_LEASE('m', -1)")
                        .map(call -> sql.state("SELECT * FROM " + call)).toList());
        assertEquals(1, leases().list("m").size());
    }
}
