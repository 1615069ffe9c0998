package io.nokv.server.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Django's migrations, fixtures and ORM on a database in PostgreSQL mode, with no setting for NoKV. */
@Tag(Tier.SYSTEM)
class DjangoTest {
    @Test
    void anApplicationRunsUnchanged(@TempDir Path directory) throws InterruptedException {
        Tools.require("the conda-forge environment programs (it needs micromamba)",
                Files.exists(Programs.installed("programs/installed")));
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            server.database().namespace().enablePostgresMode();
            String address = server.postgresAddress();
            Map<String, String> environment = Map.of("PGHOST", "127.0.0.1", "PGPORT",
                    address.substring(address.lastIndexOf(':') + 1), "PGUSER", "ada", "PGPASSWORD", "", "PGDATABASE",
                    "default");
            assertEquals(new Programs.Ended(0,
                    "migrate ok\nloaddata ok\nquery ok\nwrite ok\nviolate ok\nalter ok\ninspect ok\nflush ok\nunmigrate ok\n"),
                    Programs.run(environment, Programs.installed("programs/bin/python").toString(),
                            "testing/integration/src/test/resources/io/nokv/server/clients/tables_with_django.py",
                            directory.toString()));
        }
    }
}
