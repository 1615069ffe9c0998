package io.nokv.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeysClauseTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
            "INSERT INTO entries VALUES (1, 'a')|INSERT INTO entries VALUES (1, 'a') RETURNING *",
            "insert into nokv.dentries (a) values (?);|insert into nokv.dentries (a) values (?) RETURNING *;",
            "INSERT INTO \"entries\" VALUES ('it''s; --')|INSERT INTO \"entries\" VALUES ('it''s; --') RETURNING *",
            "/* RETURNING */ INSERT INTO entries VALUES (1) ; /* a */|"
                    + "/* RETURNING */ INSERT INTO entries VALUES (1) RETURNING * ; /* a */",
            "INSERT INTO entries VALUES (1) RETURNING name|INSERT INTO entries VALUES (1) RETURNING name",
            "INSERT INTO mounts VALUES ('a')|INSERT INTO mounts VALUES ('a') RETURNING *",
            "UPDATE entries SET size = 1|UPDATE entries SET size = 1 RETURNING *", "SELECT 1|SELECT 1", "'open|'open",
            "/*|/*"})
    void allColumnsOfAnyChange(String sql, String wanted) {
        assertEquals(wanted, KeysClause.of(sql).with(null));
    }

    @Test
    void aCommentAtTheEndStaysBehind() {
        assertEquals("INSERT INTO entries VALUES ($$ returning $$) RETURNING * /* /* */ x */",
                KeysClause.of("INSERT INTO entries VALUES ($$ returning $$) /* /* */ x */").with(null));
        assertEquals("INSERT INTO entries VALUES (1) RETURNING * -- all",
                KeysClause.of("INSERT INTO entries VALUES (1) -- all").with(null));
        assertEquals("-- one\rINSERT INTO entries VALUES (1) RETURNING *",
                KeysClause.of("-- one\rINSERT INTO entries VALUES (1)").with(null));
    }

    @Test
    void namedColumnsOfAnyChange() {
        String[] columns = {"inode", "odd \"name\""};
        assertEquals("DELETE FROM entries RETURNING \"inode\", \"odd \"\"name\"\"\"",
                KeysClause.of("DELETE FROM entries").with(columns));
        assertEquals("SELECT 1", KeysClause.of("SELECT 1").with(columns));
        assertEquals("DELETE FROM entries", KeysClause.of("DELETE FROM entries").with(new String[0]));
    }
}
