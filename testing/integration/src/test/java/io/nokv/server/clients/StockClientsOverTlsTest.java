package io.nokv.server.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.testing.Tier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats the scripts over TLS, and fetches results of every size around that of a record. {@code TlsServerTest} has psycopg's sizes. */
@Tag(Tier.SYSTEM)
class StockClientsOverTlsTest extends StockClientsTest {
    /** The lengths of a value. The messages around it add fewer than 128 bytes. */
    private static final List<Integer> SIZES = IntStream.of(8 << 10, 16 << 10, 32 << 10)
            .flatMap(record -> IntStream.rangeClosed(record - 128, record + 8)).boxed().toList();

    @Override
    ClientServer newServer() {
        return ClientServer.withTls();
    }

    private static String query(int size) {
        return "SELECT repeat('x', " + size + ") AS x";
    }

    @Test
    void pgJdbcReceivesEverySize() throws SQLException {
        try (Connection ada = server.connect("ada")) {
            for (int size : SIZES) {
                assertEquals(List.of("x".repeat(size)), ClientServer.rows(ada, query(size)));
            }
        }
    }

    @Test
    void psqlReceivesEverySize() throws InterruptedException {
        Programs.require("psql", "psql", "--version");
        assertLengths("sh", "-c",
                "psql -XAt" + SIZES.stream().map(size -> " -c \"" + query(size) + '"').collect(Collectors.joining())
                        + " | awk '{ print length }'");
    }

    @Test
    void nodePostgresReceivesEverySize() throws InterruptedException {
        assertLengths(node("pg"), "-e", "const sizes = " + SIZES + ";" + """
                const client = new (require('pg').Client)();
                client.connect().then(async () => {
                  for (const size of sizes) {
                    console.log(String((await client.query(`SELECT repeat('x', ${size}) AS x`)).rows[0].x.length));
                  }
                  await client.end();
                });
                """);
    }

    private void assertLengths(String... command) throws InterruptedException {
        assertEquals(new Programs.Ended(0, SIZES.stream().map(size -> size + "\n").collect(Collectors.joining())),
                Programs.run(server.environment(), command));
    }
}
