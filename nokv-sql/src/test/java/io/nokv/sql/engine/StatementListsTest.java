package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement that names several users, mounts, views or indexes changes nothing if one of them is rejected. */
final class StatementListsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @BeforeEach
    void createUsers() {
        List.of("CREATE USER root SUPERUSER", "CREATE USER ann", "CREATE USER bob", "CREATE ROLE team",
                "CREATE ROLE staff", "GRANT team TO bob", "GRANT ALL ON MOUNT m TO bob, team")
                .forEach(statement -> sql.update(statement));
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GRANT SELECT ON MOUNT m TO ann, missing", "GRANT SELECT ON MOUNT m, missing TO ann",
            "REVOKE ALL ON MOUNT m FROM bob, missing", "REVOKE ALL ON MOUNT m, missing FROM bob",
            "GRANT team TO ann, missing", "GRANT team, missing TO ann", "GRANT team, staff TO ann, staff",
            "REVOKE team FROM bob, missing", "DROP USER ann, missing", "DROP USER ann, root", "DROP ROLE staff, team",
            "DROP OWNED BY bob, missing", "ALTER USER root NOSUPERUSER UID 5 GID 5"})
    void aFailedStatementChangesNoUser(String statement) {
        List<User> before = sql.fs.namespace().users().all();
        try (SqlSession root = login("root")) {
            assertNotEquals("42601", sql.failure(root, statement).sqlState());
        }
        assertEquals(before, sql.fs.namespace().users().all());
        assertEquals(before, sql.fs.reopen().users().all());
    }

    @Test
    void eachChangeOfAListSeesThoseBeforeIt() {
        try (SqlSession bob = login("bob")) {
            assertEquals("42501", sql.failure(bob, "GRANT team, staff TO bob").sqlState());
        }
        sql.update("CREATE USER cy UID 5 GID 6");
        assertEquals(5, sql.fs.namespace().users().find("cy").identity().uid());
        sql.update("GRANT team, staff TO ann, bob");
        assertEquals(List.of("staff", "team"), sql.fs.namespace().users().find("ann").memberOf());
        sql.update("DROP USER IF EXISTS ann, missing, bob, ann, cy, team, staff, root");
        assertEquals(List.of(), sql.fs.crash().users().all());
    }

    @Test
    void aFailedDropKeepsEveryIndex() {
        Namespace namespace = sql.fs.namespace();
        namespace.createIndex(NamespaceUnderTest.MOUNT, "by_label", XattrName.of("user.label"));
        sql.failure("DROP INDEX by_label, missing");
        assertEquals(1, namespace.indexes(NamespaceUnderTest.MOUNT).size());
        sql.update("DROP INDEX by_label, by_label");
        assertEquals("42704", sql.failure("DROP INDEX by_label").sqlState());
    }

    @Test
    void aViewOfAnotherOwnerKeepsTheWholeListUnchanged() {
        try (SqlSession root = login("root"); SqlSession bob = login("bob")) {
            sql.update(root, "CREATE VIEW theirs AS SELECT 1");
            sql.update(root, "GRANT SELECT ON theirs TO bob");
            sql.update(bob, "CREATE VIEW mine AS SELECT 1");
            List<StoredView> before = sql.fs.namespace().storedViews().list(NamespaceUnderTest.MOUNT);
            for (String statement : List.of("GRANT SELECT ON mine, theirs TO ann", "DROP VIEW mine, theirs")) {
                assertEquals("42501", sql.failure(bob, statement).sqlState());
                assertEquals(before, sql.fs.namespace().storedViews().list(NamespaceUnderTest.MOUNT), statement);
            }
        }
    }
}
