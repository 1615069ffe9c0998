package io.nokv.sqlline;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class OpenTransactionTest {
    @Test
    void recognizesAChangeAfterAWithClause() {
        assertTrue(
                OpenTransaction.isChange("WITH a (n) AS (SELECT max(1)), b AS (SELECT ')') update files SET size = 1"));
        assertFalse(OpenTransaction.isChange("WITH a AS (SELECT 1) SELECT * FROM files WHERE (size = 1) FOR UPDATE"));
    }
}
