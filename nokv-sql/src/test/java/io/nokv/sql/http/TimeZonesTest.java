package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.system.SystemClock;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.engine.SqlUnderTest;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs in several zones at one server. */
@Tag(Tier.SYSTEM)
final class TimeZonesTest {
    private static SqlUnderTest sql;
    private static ThreadScheduler scheduler;
    private static AvaticaEndpoint endpoint;

    @BeforeAll
    static void start() {
        sql = SqlUnderTest.open(TestStore.REFERENCE);
        for (Instant time : ZoneChecks.TIMES) {
            sql.update("INSERT INTO entries (parent, name, mtime) VALUES (16777216, ?, ?)", time.toString(), time);
        }
        scheduler = new ThreadScheduler(1);
        endpoint = AvaticaEndpoint.start(sql.engine, MetaOptions.defaults().withDefaultMount(NamespaceUnderTest.MOUNT),
                EndpointOptions.defaults().withAddress(new InetSocketAddress("127.0.0.1", 0)), Authenticator.NONE,
                new SystemClock(), scheduler);
    }

    @AfterAll
    static void stop() {
        endpoint.close();
        scheduler.close();
        sql.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTC", "America/New_York", "Asia/Kolkata", "Pacific/Apia", "Australia/Lord_Howe"})
    void everyFormOfATimeFindsItsFile(String id) throws SQLException {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone(id));
        try {
            assertEquals(List.of(), ZoneChecks.ours(endpoint.address().getPort()));
        } finally {
            TimeZone.setDefault(before);
        }
    }

    /** The stock driver too, which needs a JVM of that zone. */
    @Test
    void soDoesTheStockDriver() throws IOException, InterruptedException {
        String id = "America/New_York";
        String said = ChildProcess.run(Jvm.of(ZoneChecks.class).with("-Duser.timezone=" + id)
                .command(Integer.toString(endpoint.address().getPort())));
        assertEquals("checked " + id, said.strip());
    }

    /** A plan is made once for sessions of all zones. */
    @Test
    void oneStatementMeansAnotherInstantInEachZone() throws SQLException {
        String query = "SELECT CAST(TIMESTAMP '2026-07-01 08:00:00' AS VARCHAR), TIMESTAMP '2026-07-01 08:00:00'";
        for (String[] zone : new String[][]{{"UTC", "08"}, {"Asia/Tokyo", "23"}, {"GMT-02:00", "10"}, {"UTC", "08"}}) {
            String url = "jdbc:nokv://127.0.0.1:" + endpoint.address().getPort() + "/m?timeZone=" + zone[0];
            try (var c = java.sql.DriverManager.getConnection(url);
                    var s = c.createStatement();
                    var r = s.executeQuery(query)) {
                r.next();
                assertEquals("2026-07-01 08:00:00", r.getString(1));
                assertEquals(zone[1], r.getTimestamp(2).toInstant().toString().substring(11, 13), zone[0]);
            }
        }
    }
}
