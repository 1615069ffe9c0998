package io.nokv.server.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs one script for each client. A script asserts its results, and prints the outcome of each step. */
@Tag(Tier.SYSTEM)
class StockClientsTest {
    @RegisterExtension
    final ClientServer server = newServer();

    private static final String SCRIPTS = "testing/integration/src/test/resources/io/nokv/server/clients/";
    private static final String ALL_STEPS = "connect pool reflect read write savepoint typo cancel";
    private static final String WITHOUT_POOL = "connect reflect read write savepoint typo cancel";
    private static final String PSQL_STEPS = "connect reflect describe_tables complete read write savepoint typo cancel";

    ClientServer newServer() {
        return new ClientServer();
    }

    final void run(String steps, String interpreter, String script, String... arguments)
            throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(interpreter, SCRIPTS + script));
        command.addAll(List.of(arguments));
        String expected = Arrays.stream(steps.split(" ", -1)).map(step -> step + " ok\n").collect(Collectors.joining());
        assertEquals(new Programs.Ended(0, expected),
                Programs.run(server.environment(), command.toArray(String[]::new)));
    }

    /** Returns a program of a conda-forge environment that {@code build-tools/install-test-clients --all} creates. */
    private static String conda(String environment, String program) {
        Tools.require("the conda-forge environment " + environment + " (it needs micromamba and the option --all)",
                Files.exists(Programs.installed(environment + "/installed")));
        return Programs.installed(environment + "/bin/" + program).toString();
    }

    static String node(String module) throws InterruptedException {
        Programs.require("Node.js with " + module, "node", "-e", "require.resolve('" + module + "')");
        return "node";
    }

    @Test
    void psql() throws InterruptedException {
        Programs.require("psql", "psql", "--version");
        run(PSQL_STEPS, Programs.python("pty"), "with_psql.py", "psql");
    }

    @Test
    @Tag(Tier.SLOW)
    void psqlListsEveryKindOfObject() throws InterruptedException {
        Programs.require("psql", "psql", "--version");
        run(PSQL_STEPS + " list_everything", Programs.python("pty"), "with_psql.py", "psql", "all");
    }

    @Test
    @Tag(Tier.SLOW)
    void psql18() throws InterruptedException {
        run(PSQL_STEPS + " list_everything", Programs.python("pty"), "with_psql.py", conda("postgresql", "psql"),
                "all");
    }

    @Test
    void psycopgOfTheSystem() throws InterruptedException {
        run(ALL_STEPS, Programs.python("psycopg, psycopg_pool"), "with_psycopg.py");
    }

    @Test
    @Tag(Tier.SLOW)
    void psycopg() throws InterruptedException {
        run(ALL_STEPS, conda("python", "python"), "with_psycopg.py");
    }

    @Test
    @Tag(Tier.SLOW)
    void asyncpg() throws InterruptedException {
        run(ALL_STEPS, conda("python", "python"), "with_asyncpg.py");
    }

    @ParameterizedTest
    @ValueSource(strings = {"psycopg", "psycopg2"})
    @Tag(Tier.SLOW)
    void sqlAlchemy(String driver) throws InterruptedException {
        run(ALL_STEPS, conda("python", "python"), "with_sqlalchemy.py", driver);
    }

    @Test
    @Tag(Tier.SLOW)
    void sqlAlchemy21() throws InterruptedException {
        run(ALL_STEPS, conda("frameworks", "python"), "with_sqlalchemy.py", "psycopg");
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "frameworks"})
    @Tag(Tier.SLOW)
    void pandas(String environment) throws InterruptedException {
        run("reflect read write typo", conda(environment, "python"), "with_pandas.py");
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "frameworks"})
    @Tag(Tier.SLOW)
    void pandasCreatesTables(String environment) throws InterruptedException {
        run("create fail append replace rollback", conda(environment, "python"), "tables_with_pandas.py");
    }

    @ParameterizedTest
    @CsvSource({"python, psycopg", "python, psycopg2", "frameworks, psycopg"})
    @Tag(Tier.SLOW)
    void sqlAlchemyCreatesTables(String environment, String driver) throws InterruptedException {
        run("create_all write violate reflect recreate drop_all", conda(environment, "python"),
                "tables_with_sqlalchemy.py", driver);
    }

    @Test
    @Tag(Tier.SLOW)
    void django() throws InterruptedException {
        run("connect reflect read write savepoint typo", conda("frameworks", "python"), "with_django.py");
    }

    @Test
    @Tag(Tier.SLOW)
    void ibis() throws InterruptedException {
        run("connect reflect read join write typo", conda("frameworks", "python"), "with_ibis.py");
    }

    @Test
    @Tag(Tier.SLOW)
    void pgcli() throws InterruptedException {
        run("connect reflect complete read write", conda("frameworks", "python"), "with_pgcli.py");
    }

    @Test
    void pgDump() throws InterruptedException {
        Programs.require("pg_dump", "pg_dump", "--version");
        run("dump restore", Programs.python("subprocess"), "with_pg_dump.py", "pg_dump");
    }

    @Test
    @Tag(Tier.SLOW)
    void pgDump18() throws InterruptedException {
        run("dump dump_everything", Programs.python("subprocess"), "with_pg_dump.py", conda("postgresql", "pg_dump"),
                "all");
    }

    @Test
    @Tag(Tier.SLOW)
    void connectorx() throws InterruptedException {
        run("read partition typo", conda("connectorx", "python"), "with_connectorx.py");
    }

    @Test
    @Tag(Tier.SLOW)
    void adbc() throws InterruptedException {
        run(WITHOUT_POOL, conda("python", "python"), "with_adbc.py");
    }

    @Test
    @Tag(Tier.SLOW)
    void odbc() throws InterruptedException {
        run(WITHOUT_POOL, conda("python", "python"), "with_odbc.py");
    }

    @Test
    void nodePostgres() throws InterruptedException {
        run(ALL_STEPS, node("pg-cursor"), "with_pg.js");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres3", "postgres"})
    @Tag(Tier.SLOW)
    void postgresJs(String module) throws InterruptedException {
        run(ALL_STEPS, node(module), "with_postgres.js", module);
    }

    @Test
    @Tag(Tier.SLOW)
    void knex() throws InterruptedException {
        run(ALL_STEPS, node("knex"), "with_knex.js");
    }
}
