package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A function with an effect runs only for the rows that pass every condition that does not read its result. */
class EffectsTest {
    /** The column {@code mount} is a result. The other two only repeat values of the row. */
    private static final String RETIRE = "RETIRE_SNAPSHOT('m', s.root_inode, s.read_version)";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @BeforeEach
    void createSnapshots() {
        for (String label : List.of("v1", "v2", "v3")) {
            sql.fs.mkdir(NamespaceUnderTest.ROOT, label);
            sql.fs.namespace().snapshotSubtree(NamespaceUnderTest.MOUNT, NamespaceUnderTest.ROOT, label, 0);
        }
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private static String expanded(String query) {
        return query.replace("#", "nokv.snapshots s, LATERAL @ r").replace("@", RETIRE);
    }

    private List<String> labels() {
        return sql.lines("SELECT label FROM nokv.snapshots ORDER BY 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {
            "SELECT s.label FROM # WHERE s.read_version NOT IN (SELECT read_version FROM nokv.snapshots ORDER BY 1 DESC LIMIT 2)",
            "SELECT s.label FROM # WHERE NOT EXISTS (SELECT FROM nokv.snapshots o WHERE o.read_version < s.read_version)",
            "SELECT DISTINCT s.label FROM # JOIN (VALUES ('v1'), ('v1')) old (label) ON old.label = s.label",
            "SELECT s.label FROM # ORDER BY s.label LIMIT 1", "SELECT s.label FROM # ORDER BY s.label DESC OFFSET 2",
            "SELECT s.label FROM # WHERE r.mount = 'm' ORDER BY s.label LIMIT 1",
            "SELECT s.label FROM # ORDER BY r.read_version DESC OFFSET 2",
            "SELECT o.label FROM # JOIN nokv.snapshots o ON o.read_version = r.read_version WHERE o.label = 'v1'",
            "SELECT DISTINCT ON (s.mount) s.label FROM # ORDER BY s.mount, s.label",
            "SELECT s.label FROM # GROUP BY 1 HAVING s.label = 'v1'",
            "WITH gone AS (SELECT s.label FROM #) SELECT * FROM gone WHERE label = 'v1'",
            "SELECT max(s.label) FILTER (WHERE r.mount IS NOT NULL) FROM nokv.snapshots s LEFT JOIN LATERAL @ r ON s.label = 'v1'",
            "SELECT gone FROM (SELECT label, (SELECT s.label FROM @) AS gone FROM nokv.snapshots s) q WHERE label = 'v1'",
            "SELECT s.label FROM nokv.snapshots s JOIN files f ON f.name = s.label AND EXISTS (SELECT FROM @) WHERE f.name = 'v1'"})
    void onlyTheSelectedSnapshotIsRetired(String query) {
        assertEquals(List.of("v1"), sql.lines(expanded(query)));
        assertEquals(List.of("v2", "v3"), labels());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT DISTINCT s.label FROM # LIMIT 1", "SELECT s.label FROM # EXCEPT SELECT 'v3'",
            "SELECT s.label FROM # GROUP BY 1 HAVING count(*) > 1",
            "SELECT s.label FROM # ORDER BY s.label, r.mount LIMIT 1",
            "SELECT 'v1' IN (SELECT s.label FROM #)",
            "SELECT * FROM (SELECT s.label, rank() OVER (ORDER BY s.label) AS n FROM #) q WHERE n = 1",
            "WITH g AS (SELECT s.label FROM #) SELECT label, (SELECT count(*) FROM g) FROM g WHERE label = 'v1'",
            "SELECT * FROM (VALUES ('v1')) old (label) LEFT JOIN (SELECT s.label FROM #) q USING (label)"})
    void aLateExclusionFailsBeforeAnyEffect(String query) {
        SqlFailure failure = sql.failure(expanded(query));
        assertEquals("0A000", failure.sqlState());
        assertTrue(failure.getMessage().startsWith("cannot call RETIRE_SNAPSHOT here"), failure::getMessage);
        assertEquals(3, labels().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT s.label FROM # WHERE r.mount || s.label = 'mv1'",
            "SELECT f.name FROM # JOIN files f ON 'm' || f.name = r.mount || s.label WHERE f.name < 'v2'",
            "WITH gone AS MATERIALIZED (SELECT s.label FROM #) SELECT * FROM gone WHERE label = 'v1'"})
    void aConditionOnResultsFollowsTheCalls(String query) {
        assertEquals(List.of("v1"), sql.lines(expanded(query)));
        assertEquals(List.of(), labels());
    }

    @Test
    void aFailingConditionPreventsAllCalls() {
        assertEquals("22012", sql.state(expanded("SELECT 1 FROM # WHERE 9 / (3 - substr(s.label, 2)::int) > 0")));
        assertEquals(3, labels().size());
    }

    @Test
    void equalRowsHaveTheirOwnCallsAndAJoinRepeatsNone() {
        assertEquals(List.of("6|2"), sql.lines("SELECT count(*), count(DISTINCT l.lease)"
                + " FROM (VALUES ('a'), ('a')) v (holder), LATERAL ACQUIRE_LEASE(60, v.holder) l, files"));
        assertEquals(2L, sql.value("SELECT count(*) FROM LEASES()"));
    }

    @Test
    void theResultOfOneCallCanBeReadInAnyWay() {
        assertEquals(List.of("a"), sql.lines("""
                WITH c AS (SELECT * FROM ACQUIRE_LEASE(60, 'a')),
                    l AS (SELECT * FROM c WHERE lease = (SELECT max(lease) FROM c d WHERE d.holder = c.holder))
                SELECT holder FROM l WHERE holder = 'a' UNION ALL SELECT holder FROM l WHERE holder = 'b'"""));
        assertEquals(List.of("b"),
                sql.lines("SELECT holder FROM ACQUIRE_LEASE(60, 'b'), files GROUP BY 1 HAVING count(*) > 1"));
        assertEquals(List.of("a", "b"), sql.lines("SELECT holder FROM LEASES() ORDER BY 1"));
    }

    @Test
    void aCallWithConstantsNeedsOneRow() {
        String query = "SELECT count(*) FROM SNAPSHOT_SUBTREE('/v1', label => 'new')";
        assertEquals(0L, sql.value(query + " WHERE ?", false));
        assertEquals(0L, sql.value(query + " WHERE NOT EXISTS (SELECT FROM nokv.snapshots)"));
        assertEquals(0L, sql.value(query + ", files f WHERE f.name = 'missing'"));
        assertEquals(3, labels().size());
        assertEquals(3L, sql.value(query + ", files"));
        assertEquals(4, labels().size());
    }
}
