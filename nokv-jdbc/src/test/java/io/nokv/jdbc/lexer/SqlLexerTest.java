package io.nokv.jdbc.lexer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlLexerTest {
    @ParameterizedTest
    @ValueSource(strings = {"/* a /* b */ ; -- */", "/*/ ; */", "/***/", "-- ; '\r", "-- ; /*\n", "';'", "'\\'",
            "'a'';'",
            "\"a\"\";\"", "E'\\';'", "e'a' -- x\n'\\';'", "$$;$$", "$a$ $$ ; $a$", "a$$", "$1", "be'\\'"})
    void aSemicolonSplitsOnlyOutsideCommentsAndLiterals(String part) {
        assertEquals(List.of("x " + part, " y"), SqlLexer.split("x " + part + "; y;"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/* /* ;", "/*/;", "'a'';", "\";", "E'\\';", "E'\\", "$a$ $$;", "$$"})
    void anUnterminatedTokenIsKeptForTheParserToReject(String text) {
        assertEquals(List.of(text), SqlLexer.split(text));
        SqlLexer lexer = new SqlLexer(text);
        lexer.nextSignificant();
        assertFalse(lexer.isTerminated());
    }

    @Test
    void commentsDoNotNestIfThatLeavesOneOpen() {
        assertEquals(List.of("a /* /data/* */", " b /* /* ; */"), SqlLexer.split("a /* /data/* */; b /* /* ; */"));
        assertEquals(List.of("a /* /data/* */", " b /* c /* d */ ; */", " e /* /tmp/* */", " f"),
                SqlLexer.split("a /* /data/* */; b /* c /* d */ ; */; e /* /tmp/* */; f"));
        assertEquals(List.of("a /* /data/* */; b */"), SqlLexer.split("a /* /data/* */; b */"));
        assertEquals(List.of(), SqlLexer.split("/* /* */;".repeat(200_000)));
    }

    @Test
    void commentsAloneAreNoStatement() {
        assertEquals(List.of(), SqlLexer.split(" ; /* /* */ */ ;; -- x"));
    }

    @Test
    void theFirstWordFollowsCommentsAndParentheses() {
        assertEquals("SELECT", SqlLexer.firstWord("/* /* */ delete */ -- update\r((select 1))"));
        assertEquals("", SqlLexer.firstWord("'select'"));
    }
}
