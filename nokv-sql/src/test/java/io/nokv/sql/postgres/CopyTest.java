package io.nokv.sql.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.testing.RunSeed;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Rows as PostgreSQL writes and reads them for COPY. */
class CopyTest {
    private static final String CHARACTERS = "ab\"\\\n\r\t,;.'N %|\u000B\b\u00e9x";
    private static final List<String> OPTIONS = List.of("", "CSV", "(FORMAT csv, HEADER)", "CSV DELIMITER ';' NULL 'N'",
            "(FORMAT csv, QUOTE '''', ESCAPE '%')", "(FORMAT csv, FORCE_QUOTE *)", "(DELIMITER '|', NULL 'nix')");

    private static CopyFormat format(String options) {
        return CopyFormat.of(
                ((SessionCommand.Copy) StatementParser.parse("COPY t FROM STDIN " + options)).statement().options());
    }

    private static Column column(String label) {
        return new Column(label, "", Column.Type.VARCHAR, 0, 0, true, "");
    }

    private static byte[] written(CopyFormat format, List<Object[]> rows, List<Column> columns) {
        ByteBuf out = Unpooled.buffer();
        if (format.header()) {
            format.writeHeader(out, columns);
        }
        rows.forEach(row -> format.write(out, row, columns, ZoneOffset.UTC));
        return Arrays.copyOf(out.array(), out.readableBytes());
    }

    private static List<List<String>> read(CopyFormat format, byte[] bytes, Random cuts) {
        List<List<String>> rows = new ArrayList<>();
        CopyLines lines = new CopyLines(format, rows::add, 1_000);
        for (int from = 0; from < bytes.length;) {
            int to = Math.min(bytes.length, from + 1 + cuts.nextInt(7));
            lines.add(Arrays.copyOfRange(bytes, from, to));
            from = to;
        }
        lines.end();
        return rows;
    }

    private static List<List<String>> read(String options, String text) {
        return read(format(options), text.getBytes(StandardCharsets.UTF_8), new Random(1));
    }

    @Test
    void whatIsWrittenIsReadAgainWhereverItIsCut() {
        long seed = RunSeed.get();
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            String options = OPTIONS.get(random.nextInt(OPTIONS.size()));
            List<Column> columns = List.of(column("a"), column("b"));
            List<Object[]> rows = new ArrayList<>();
            for (int row = random.nextInt(4); row >= 0; row--) {
                rows.add(new Object[]{text(random), text(random)});
            }
            byte[] bytes = written(format(options), rows, columns);
            assertEquals(rows.stream().map(row -> Arrays.stream(row).map(v -> (String) v).toList()).toList(),
                    read(format(options), bytes, random),
                    () -> options + ": " + new String(bytes, StandardCharsets.UTF_8)
                            + "\nreplay: ./nokv test CopyTest --seed " + seed);
        }
    }

    private static String text(Random random) {
        if (random.nextInt(8) == 0) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(6); length > 0; length--) {
            text.append(CHARACTERS.charAt(random.nextInt(CHARACTERS.length())));
        }
        return text.toString();
    }

    @Test
    void binaryRowsAreReadAgainWhereverTheyAreCut() {
        List<Column> columns = List.of(column("a"), new Column("b", "", Column.Type.BIGINT, 0, 0, true, ""));
        CopyOut copy = new CopyOut(null, columns, ZoneOffset.UTC);
        ByteBuf sent = Unpooled.buffer();
        List<Object[]> rows = List.of(new Object[]{"it's", 5L}, new Object[]{null, null}, new Object[]{"", -1L});
        rows.forEach(row -> copy.row(sent, row));
        copy.trailer(sent);
        for (int piece = 1; piece <= sent.readableBytes(); piece++) {
            List<String> read = new ArrayList<>();
            CopyTuples tuples = new CopyTuples(fields -> read.add(
                    ParameterReader.read(fields.get(0), 25, true, 1) + ","
                            + ParameterReader.read(fields.get(1), 20, true, 2)),
                    100);
            for (int at = 0; at < sent.readableBytes(); at += piece) {
                tuples.add(Arrays.copyOfRange(sent.array(), at, Math.min(sent.readableBytes(), at + piece)));
            }
            tuples.end();
            assertEquals(List.of("it's,5", "null,null", ",-1"), read);
        }
        CopyTuples tuples = new CopyTuples(_ -> {}, 100);
        assertEquals("22P04", assertThrows(SqlFailure.class, () -> tuples.add(new byte[50])).sqlState());
        assertEquals("22P04", assertThrows(SqlFailure.class, tuples::end).sqlState());
    }

    /** Expected is what PostgreSQL 15 answers. */
    @Test
    void linesOfOthersAreReadAsPostgresDoes() {
        assertEquals(List.of(List.of("a\tb", "\u00e9A"), Arrays.asList("x", null)),
                read("", "a\\tb\t\\303\\251\\x41\r\nx\t\\N\n\\.\nno more\n"));
        assertEquals(List.of(Arrays.asList("", null), List.of("a\nb", "c\"d")),
                read("CSV HEADER", "one,two\n\"\",\n\"a\nb\",c\"\"\"d\""));
        assertEquals("22P04", assertThrows(SqlFailure.class, () -> read("CSV", "\"open\n")).sqlState());
        assertEquals("54000", assertThrows(SqlFailure.class, () -> read("CSV", "x".repeat(1_001))).sqlState());
    }

    @Test
    void optionsThatCannotBeAreRefusedAsInPostgres() {
        for (String[] refused : new String[][]{{"(FORMAT xml)", "0A000"}, {"(FOO 1)", "42601"},
                {"(DELIMITER 'ab')", "0A000"}, {"(DELIMITER 'a')", "22023"}, {"(QUOTE 'x')", "0A000"},
                {"CSV DELIMITER '\"'", "22023"}, {"(NULL 'a|b', DELIMITER '|')", "0A000"}}) {
            assertEquals(refused[1], assertThrows(SqlFailure.class, () -> format(refused[0])).sqlState(), refused[0]);
        }
        assertEquals("0A000",
                assertThrows(SqlFailure.class, () -> StatementParser.parse("COPY t FROM '/etc/passwd'")).sqlState());
    }
}
