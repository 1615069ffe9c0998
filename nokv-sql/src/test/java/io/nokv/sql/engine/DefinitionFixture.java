package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewCodec;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** A database for the tests of stored definitions. It can also store them as earlier releases did. */
abstract class DefinitionFixture {
    final SqlUnderTest sql = SqlUnderTest.unmigrated(TestStore.KV.namespace());
    final List<String> notices = new ArrayList<>();
    SqlSession session = sql.session;

    DefinitionFixture() {
        this(true);
    }

    /** @param isMigrated false for a test that calls {@link NokvSqlEngine#migrate} itself */
    DefinitionFixture(boolean isMigrated) {
        if (isMigrated) {
            sql.fs.namespace().enablePostgresMode();
        }
        session.sendNoticesTo(notices::add);
    }

    @AfterEach
    void close() {
        session.close();
        sql.close();
    }

    /** Changes the stored definition of a table without SQL. */
    void redefine(String table, UnaryOperator<TableDefinition> change) {
        try (NamespaceTxn txn = sql.fs.namespace().begin()) {
            TableWriter tables = txn.tables(NamespaceUnderTest.MOUNT);
            StoredTable stored = tables.find(table);
            tables.alter(DefinitionCodec.replace(stored,
                    change.apply(DefinitionCodec.decode(NamespaceUnderTest.MOUNT, stored))));
            txn.commit();
        }
    }

    /** Stores another text in a bound view, as an earlier release could have accepted it. */
    void replaceText(String view, String query) {
        StoredViews views = sql.fs.namespace().storedViews();
        views.setQuery(NamespaceUnderTest.MOUNT, view,
                ViewCodec.encode(ViewCodec.decode(views.find(NamespaceUnderTest.MOUNT, view)).withQuery(query)));
    }

    void login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        use(sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC)));
    }

    void use(SqlSession other) {
        session.close();
        session = other;
        session.sendNoticesTo(notices::add);
    }

    void execute(String... statements) {
        Stream.of(statements).forEach(statement -> sql.run(session, statement).close());
    }

    /** Creates a view as releases before 0.7.0 stored it: as text, without a binding or a dialect. */
    void createUnboundView(String name, String query) {
        execute("CREATE VIEW " + name + " AS " + query);
        sql.fs.namespace().storedViews().setQuery(NamespaceUnderTest.MOUNT, name, query);
    }

    String rows(String query) {
        return sql.rows(session, query).stream().map(SqlUnderTest::line).sorted().collect(Collectors.joining(" "));
    }

    void check(String expected, String query) {
        assertEquals(expected, rows(query), query);
    }

    void fails(String state, String statement) {
        SqlFailure failure = sql.failure(session, statement);
        assertEquals(state, failure.sqlState(), failure::getMessage);
    }

    /** Requires exactly one notice since the last call, which contains a text. */
    void noticed(String text) {
        assertTrue(notices.size() == 1 && notices.getFirst().contains(text), notices::toString);
        notices.clear();
    }
}
