package io.nokv.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeysClauseTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
            "INSERT INTO entries VALUES (1, 'a')|INSERT INTO entries VALUES (1, 'a') RETURNING inode",
            "insert into nokv.dentries (a) values (?);|insert into nokv.dentries (a) values (?) RETURNING inode;",
            "INSERT INTO \"entries\" VALUES ('it''s; --')|INSERT INTO \"entries\" VALUES ('it''s; --') RETURNING inode",
            "/* RETURNING */ INSERT INTO entries VALUES (1) ; /* a */|"
                    + "/* RETURNING */ INSERT INTO entries VALUES (1) RETURNING inode ; /* a */",
            "INSERT INTO entries VALUES (1) RETURNING name|INSERT INTO entries VALUES (1) RETURNING name",
            "INSERT INTO mounts VALUES ('a')|INSERT INTO mounts VALUES ('a') /* nokv: return generated keys */",
            "UPDATE entries SET size = 1|UPDATE entries SET size = 1", "SELECT 1|SELECT 1", "'open|'open", "/*|/*"})
    void theInodeOfAnInsert(String sql, String wanted) {
        assertEquals(wanted, KeysClause.of(sql, false).with(null));
    }

    @Test
    void aCommentAtTheEndStaysBehind() {
        assertEquals("INSERT INTO entries VALUES ($$ returning $$) RETURNING inode /* /* */ x */",
                KeysClause.of("INSERT INTO entries VALUES ($$ returning $$) /* /* */ x */", false).with(null));
        assertEquals("INSERT INTO entries VALUES (1) RETURNING inode -- all",
                KeysClause.of("INSERT INTO entries VALUES (1) -- all", false).with(null));
        assertEquals("-- one\rINSERT INTO entries VALUES (1) RETURNING inode",
                KeysClause.of("-- one\rINSERT INTO entries VALUES (1)", false).with(null));
    }

    @Test
    void namedColumnsOfAnyChange() {
        String[] columns = {"inode", "odd \"name\""};
        assertEquals("DELETE FROM entries RETURNING \"inode\", \"odd \"\"name\"\"\"",
                KeysClause.of("DELETE FROM entries", false).with(columns));
        assertEquals("SELECT 1", KeysClause.of("SELECT 1", false).with(columns));
        assertEquals("DELETE FROM entries", KeysClause.of("DELETE FROM entries", false).with(new String[0]));
    }
}
