package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares {@code SET xattrs = xattrs || patch} with the same assignment in a form that reads and replaces the whole object. */
@Tag(Tier.INTEGRATION)
final class XattrPatchTest {
    private static final List<String> PATCHES = List.of("'{\"user.a\": \"1\"}'", "'{}'",
            "'{\"user.a\": null, \"user.binary\": null, \"user.none\": null, \"user.b\": {\"x\": 1}}'",
            "jsonb_build_object('user.a', size % 2) || '{\"user.binary\": \"text\"}'",
            "jsonb_build_object('user.copy', xattrs ->> 'user.a')", "'[1]'", "'{'", "NULL",
            "'{\"user.a\": 1}' || '{\"user.a\": 2}'", "'{\"\": 1}'");

    @Test
    void aPatchEqualsTheAssignmentOfTheMergedObject() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            sql.update("INSERT INTO files (path, size, xattrs) SELECT '/d' || i % 2 || '/f' || i, i,"
                    + " jsonb_build_object('user.a', nullif(i % 3, 0)) FROM generate_series(1, 530) g(i)");
            long linked = sql.fs.file(NamespaceUnderTest.ROOT, "linked", 7);
            sql.fs.link(linked, NamespaceUnderTest.ROOT, "twin");
            sql.fs.apply(new Mutation.SetXattr(MOUNT, linked, XattrName.of("user.binary"), new byte[]{-1, 0},
                    Mutation.XattrMode.ANY));
            sql.fs.clock.passMillis(5);
            for (String patch : PATCHES) {
                String where = patch.equals(PATCHES.getFirst()) ? "" : " WHERE size < 9";
                assertEquals(outcome(sql, "UPDATE files SET xattrs = (xattrs || " + patch + ")::jsonb" + where),
                        outcome(sql, "UPDATE files SET xattrs = xattrs || " + patch + where), patch);
            }
            String compound = "WITH t AS (UPDATE files f SET xattrs = %s FROM (VALUES (2), (7)) v(n) WHERE size = n"
                    + " RETURNING f.path, f.xattrs) INSERT INTO files (path, xattrs) SELECT path || '.copy', xattrs FROM t";
            String merged = "f.xattrs || jsonb_build_object('user.n', n)";
            assertEquals(outcome(sql, compound.formatted("(" + merged + ")::jsonb")),
                    outcome(sql, compound.formatted(merged)));
            assertTrue(outcome(sql, compound.formatted(merged)).toString().contains("/twin.copy|{\"user.n\": \"7\"}"));

            assertTrue(readsXattrs(sql, "xattrs = '{\"user.a\": 1}' || xattrs"));
            assertFalse(readsXattrs(sql, "xattrs = xattrs || '{\"user.a\": 1}'"));
            assertFalse(readsXattrs(sql, "xattrs['user.a'] = '1', xattrs['user.b'] = '2'"));
        }
    }

    private static boolean readsXattrs(SqlUnderTest sql, String assignment) {
        return sql.explain("UPDATE files SET " + assignment).getLast().contains("xattrs");
    }

    /** Returns the result of a change after an uncommitted one, and the files with whether their ctime has moved. */
    private static List<String> outcome(SqlUnderTest sql, String change) {
        sql.update("BEGIN");
        try {
            sql.update("UPDATE files SET xattrs = '{\"user.a\": \"1\"}' WHERE size = 3");
            List<String> lines = new ArrayList<>(sql.lines(change + " RETURNING path, xattrs"));
            lines.addAll(sql.lines("SELECT path, xattrs, ctime > mtime FROM files WHERE type = 'FILE'"));
            return lines;
        } catch (SqlFailure e) {
            return new ArrayList<>(List.of(e.getMessage()));
        } finally {
            sql.update("ROLLBACK");
        }
    }
}
