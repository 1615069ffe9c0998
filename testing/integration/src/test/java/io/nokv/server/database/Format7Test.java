package io.nokv.server.database;

import static io.nokv.server.database.Format7Recipe.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Each kind of store that release 0.7.0 wrote with {@link Format7Recipe} opens with the same rows and rights. */
@Tag(Tier.SYSTEM)
class Format7Test extends ReleasedStores {
    Format7Test() {
        super("features-7");
    }

    @Override
    void check(Namespace root, Namespace ada, String jdbcAddress) throws IOException, SQLException {
        assertEquals(StoredRights.recorded("features-7"), StoredRights.of(root, Map.of("ada", ada)));
        assertEquals(1000, root.registerMount("later").storage().inlineBytes());
        String url = "jdbc:nokv://" + jdbcAddress + "/" + MOUNT;
        assertTrue(root.drafts().hasHistory(MOUNT,
                new HistoryMark(Long.parseLong(value(url, "root", "SELECT w FROM marks")),
                        Long.parseLong(value(url, "root", "SELECT v FROM marks")))));
        assertEquals("a", value(url, "ada", "SELECT name FROM SUBTREE('/pub', snapshot => 'v1') WHERE type = 'FILE'"));
        assertEquals("ab  ", value(url, "ada", "SELECT code FROM codes WHERE code = 'ab'"));
        assertEquals("1", value(url, "ada", "SELECT frame FROM frames"));
        assertEquals("00:00:03",
                value(url, "root", "INSERT INTO codes VALUES ('c', '2.6 seconds', 'café') RETURNING took::text"));
    }
}
