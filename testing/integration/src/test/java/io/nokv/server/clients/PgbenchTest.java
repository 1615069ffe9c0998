package io.nokv.server.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code pgbench} unchanged against a database in PostgreSQL mode. */
@Tag(Tier.SYSTEM)
final class PgbenchTest {
    private static String run(String... command) throws InterruptedException {
        Programs.Ended ended = Programs.run(Map.of(), command);
        assertEquals(new Programs.Ended(0, ended.out()), ended);
        return ended.out();
    }

    @Test
    void noTransactionFailsAndTheBalancesAgree(@TempDir Path directory) throws InterruptedException {
        Programs.require("pgbench", "pgbench", "--version");
        try (LocalServer server = LocalServer.start(directory)) {
            String uri = "postgresql://test@" + server.postgresAddress() + "/default";
            run("psql", "-Xc", "ALTER SYSTEM SET nokv.postgres_mode = on", uri);
            run("pgbench", "-i", uri);
            for (String protocol : List.of("simple", "prepared")) {
                String report = run("pgbench", "-c4", "-t25", "-M", protocol, protocol.equals("simple") ? "-v" : "-n",
                        uri);
                assertTrue(report.contains("processed: 100/100") && !report.contains("error"), report);
            }
            assertEquals("200|t|t|t\n",
                    run("psql", "-XAtc",
                            """
                                    SELECT count(*), sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts),
                                        sum(delta) = (SELECT sum(tbalance) FROM pgbench_tellers), sum(delta) = (SELECT sum(bbalance) FROM pgbench_branches)
                                    FROM pgbench_history""",
                            uri));
        }
    }
}
