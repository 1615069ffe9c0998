package io.nokv.server.database;

import static io.nokv.server.database.Format6Recipe.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Each kind of store that release 0.6.0 wrote with {@link Format6Recipe} opens with the same rows and rights. */
@Tag(Tier.SYSTEM)
class Format6Test extends ReleasedStores {
    Format6Test() {
        super("features-6");
    }

    @Override
    void check(Namespace root, Namespace ada, String jdbcAddress) throws IOException, SQLException {
        assertEquals(1000, root.mount(MOUNT).storage().inlineBytes());
        assertEquals(1, root.drafts().list(MOUNT).size());
        assertEquals(StoredRights.recorded("features-6"), StoredRights.of(root, Map.of("ada", ada)));
        String url = "jdbc:nokv://" + jdbcAddress + "/" + MOUNT;
        assertEquals("on", value(url, "root", "SHOW nokv.postgres_mode"));
        assertEquals("a", value(url, "ada", "SELECT name FROM SUBTREE('/pub', snapshot => 'v1') WHERE type = 'FILE'"));
        assertEquals("/gone", value(url, "root", "SELECT path FROM DETACHED()"));
        assertEquals("1", value(url, "root", "SELECT id FROM fresh"));
        // Only stored definitions keep the rules of release 0.6.0, by which the group has all digits.
        assertEquals("1", value(url, "ada", "SELECT substring('frame_120' FROM '.*?_(\\d+)')"));
        SQLException newPattern = assertThrows(SQLException.class,
                () -> value(url, "root", "CREATE VIEW matched AS SELECT 'a' ~ 'a' AS found"));
        assertTrue(newPattern.getMessage().contains("regular expressions"), newPattern::getMessage);
        assertEquals("new",
                value(url, "root", "SELECT state FROM sessions WHERE began = '2026-01-02 03:04:05.123456+00'"));
        assertEquals("100", value(url, "ada", "SELECT ticket FROM boxes"));
        assertEquals("t",
                value(url, "root", "INSERT INTO boxes VALUES (1, nextval('tickets')) RETURNING ticket > 100"));
        assertEquals("23503", assertThrows(SQLException.class,
                () -> value(url, "root", "INSERT INTO boxes (session) VALUES (9) RETURNING 1")).getSQLState());
        assertEquals("1", value(url, "root", "DELETE FROM sessions RETURNING id"));
        assertEquals("0", value(url, "ada", "SELECT count(*) FROM boxes"));
    }
}
