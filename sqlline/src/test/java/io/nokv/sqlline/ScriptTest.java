package io.nokv.sqlline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sqlline.Script.Command;
import io.nokv.sqlline.Script.Open;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptTest {
    private static List<String> split(String text) throws ScriptException {
        return Script.split("", text).stream().map(Command::text).toList();
    }

    private static String refusal(String text) {
        return assertThrows(ScriptException.class, () -> Script.split("x.sql", text)).getMessage();
    }

    @Test
    void statementsEndAtSemicolonsOutsideQuotesAndComments() throws ScriptException {
        assertEquals(List.of("a ';' \";\" /* ; */ b;", "!cmd ; x", "c -- ;\n d;"),
                split("; a ';' \";\" /* ; */ b ;\n-- gone;\n!cmd ; x\nc -- ;\n d"));
        assertEquals(List.of(), split("  -- only a comment"));
        assertEquals(List.of("it''s;"), split("it''s"));
        assertEquals(List.of("a '\\';", "b [;"), split("a '\\'; b ["), "neither escapes nor opens anything in SQL");
        assertEquals(List.of("a;"), split("# it's for people\na"));
    }

    @Test
    void aLastStatementMayEndInAComment() throws ScriptException {
        assertEquals(List.of("a -- b\n;"), split("a -- b"));
        assertEquals(List.of("a -- b\n;", "c;"), split("a -- b\n ; c"));
        assertEquals(Open.SEMICOLON, Script.unfinished("a -- b;"));
    }

    @Test
    void aCommentMayContainAPatternButNotAnOpenComment() throws ScriptException {
        assertEquals(List.of("a /* of /data/* */;", "b;"), split("a /* of /data/* */; b"));
        assertEquals(Open.COMMENT, Script.unfinished("/* disabled:\n/* all */ DELETE FROM files;"));
    }

    /** sqlline leaves out, in silence, what its parser calls unfinished. */
    @Test
    void whatIsCutIsFinished() {
        String[] tokens = {"a", "'", "\"", "--", "/*", "*/", "\n", ";", "(", ")", "#"};
        int cut = 0;
        for (int n = 0; n < 161_051; n++) {
            StringBuilder text = new StringBuilder();
            for (int i = 0, rest = n; i < 5; i++, rest /= tokens.length) {
                text.append(tokens[rest % tokens.length]);
            }
            try {
                for (String statement : split(text.toString())) {
                    assertEquals(Open.NOTHING, Script.unfinished(statement), () -> text + " has " + statement);
                    cut++;
                }
            } catch (ScriptException e) {
                // Refused as a whole.
            }
        }
        assertTrue(cut > 30_000, cut + " statements");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void everyLineEndIsOne(String end) throws ScriptException {
        String text = String.join(end, "-- it's", "", "a --;", " b;", "!c", "d;");
        assertEquals(List.of(new Command("a --;" + end + " b;", "x.sql", 3), new Command("!c", "x.sql", 5),
                new Command("d;", "x.sql", 6)), Script.split("x.sql", text));
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', value = {"a; b 'c | 2 | the quote", "a; b \"c'' | 2 | the double quote",
            "a; /* b | 2 | the comment", "a; b /* c | 2 | the comment", "a; b (c (d); e | 2 | the parenthesis",
            "a; b (')'; e | 2 | the parenthesis", "!sql b (c | 2 | the parenthesis",
            "!all a; b 'c | 2 | the quote"}, delimiter = '|')
    void whatHasNoEndIsRefusedWithItsLine(String text, int line, String open) {
        String message = refusal("\n" + text + "\n;");
        assertEquals("x.sql, line " + line + ": " + open + " that starts here is not terminated; nothing was executed",
                message.substring(0, message.lastIndexOf(':')));
    }

    @Test
    void aStrayParenthesisIsForTheParserOfSql() throws ScriptException {
        assertEquals(List.of("a );", "b;"), split("a ); b"));
    }

    private static byte[] marked(int[] mark, String text, Charset charset) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int b : mark) {
            out.write(b);
        }
        out.writeBytes(text.getBytes(charset));
        return out.toByteArray();
    }

    @Test
    void unicodeIsReadAsItsMarkSays() throws ScriptException {
        String text = "SELECT 'ä😀'";
        assertEquals(text, ScriptText.decode("x", text.getBytes(StandardCharsets.UTF_8)));
        assertEquals(text,
                ScriptText.decode("x", marked(new int[]{0xEF, 0xBB, 0xBF}, text, StandardCharsets.UTF_8)));
        assertEquals(text, ScriptText.decode("x", marked(new int[]{0xFF, 0xFE}, text, StandardCharsets.UTF_16LE)));
        assertEquals(text, ScriptText.decode("x", marked(new int[]{0xFE, 0xFF}, text, StandardCharsets.UTF_16BE)));
        assertEquals("", ScriptText.decode("x", new byte[0]));
    }

    private static String place(byte[] script) {
        String message = assertThrows(ScriptException.class, () -> ScriptText.decode("x", script)).getMessage();
        return message.substring(0, message.indexOf(';'));
    }

    @Test
    void whatIsNoTextIsRefusedWithItsPlace() {
        assertEquals("x, line 3, offset 5: byte 0xE4 is not valid UTF-8",
                place("a\r\nb\nä".getBytes(StandardCharsets.ISO_8859_1)));
        assertEquals("x, line 1, offset 4: byte 0xC3 is not valid UTF-8",
                place(new byte[]{'a', 'b', 'c', 'd', (byte) 0xC3}),
                "cut off in the middle of a character");
        assertEquals("x, line 1, offset 1: a NUL character is not allowed",
                place("ab".getBytes(StandardCharsets.UTF_16LE)));
        assertEquals("x, line 2, offset 6: byte 0x00 is not valid UTF-16LE",
                place(new byte[]{(byte) 0xFF, (byte) 0xFE, 'a', 0, '\n', 0, 0, (byte) 0xDC}), "half a character");
        assertEquals("x, line 1, offset 2: a NUL character is not allowed",
                place(marked(new int[]{0xFF, 0xFE, 0, 0}, "a", Charset.forName("UTF-32LE"))));
    }
}
