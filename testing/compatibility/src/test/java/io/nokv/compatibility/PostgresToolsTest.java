package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tools of PostgreSQL that this machine has. */
@Tag(Tier.SYSTEM)
class PostgresToolsTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static String run(String input, String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        String address = SERVER.postgresAddress();
        builder.environment().put("PGHOST", address.substring(0, address.lastIndexOf(':')));
        builder.environment().put("PGPORT", address.substring(address.lastIndexOf(':') + 1));
        builder.environment().put("PGUSER", "reader");
        builder.environment().put("PGDATABASE", "default");
        builder.environment().put("PSQLRC", "/dev/null");
        Process process = builder.start();
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    private static boolean works(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static String psql(String... commands) throws IOException, InterruptedException {
        Tools.require("psql", works("psql", "--version"));
        List<String> command = new ArrayList<>(List.of("psql", "-X", "-A"));
        for (String each : commands) {
            command.addAll(List.of("-c", each));
        }
        return run("", command.toArray(String[]::new));
    }

    @Test
    void psqlAsksWhatTheReadmeSays() throws IOException, InterruptedException {
        assertEquals("name|size\ndata|0\n(1 row)\n",
                psql("SELECT name, size FROM entries WHERE parent = INODE_OF('/')"));
    }

    @Test
    void psqlDescribesTablesAndDatabases() throws IOException, InterruptedException {
        String described = psql("\\d nokv.dentries", "\\dt nokv.*", "\\l", "\\du", "\\dn");
        assertTrue(described.contains("parent|bigint||not null|\n"), described);
        assertTrue(described.contains("\"dentries_pk\" PRIMARY KEY, btree (mount, parent, name)"), described);
        assertTrue(described.contains("nokv|snapshots|table|nokv\n"), described);
        assertTrue(described.contains("default|nokv|UTF8|C|C|"), described);
    }

    @Test
    void psqlCopiesFiles() throws IOException, InterruptedException {
        assertEquals("name,size\nb,20\nc,300\n",
                psql("\\copy (SELECT name, size FROM entries WHERE size > 1 ORDER BY name) TO STDOUT CSV HEADER"));
    }

    @Test
    void psycopgReadsWithItsOwnTypes() throws IOException, InterruptedException {
        Tools.require("Python with psycopg2", works("/usr/bin/python3", "-c", "import psycopg2"));
        assertEquals("[('b', 20, 2026)] 40 ['a', 'b', 'c']\n",
                run("""
                        import psycopg2
                        with psycopg2.connect("") as connection, connection.cursor() as cursor:
                            cursor.execute("SELECT name, size, mtime FROM entries WHERE size > %s AND name = ANY(%s)", (1, ["a", "b"]))
                            print([(name, size, time.year) for name, size, time in cursor], end=" ")
                            cursor.execute("SELECT CAST(%s AS INTEGER) * 2", (20,))
                            print(cursor.fetchone()[0], end=" ")
                        with connection, connection.cursor(name="server side") as cursor:
                            cursor.itersize = 2
                            cursor.execute("SELECT name FROM entries WHERE size > %s ORDER BY name", (0,))
                            print([name for name, in cursor])
                        """,
                        "/usr/bin/python3", "-"));
    }
}
