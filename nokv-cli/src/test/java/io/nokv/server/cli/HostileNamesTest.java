package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users' text reaches neither a terminal as control sequences nor a spreadsheet as a formula, and stays exact in pipes. */
@Tag(Tier.INTEGRATION)
class HostileNamesTest {
    /** ESC, BEL, CR, DEL, the C1 control CSI, a right-to-left override and a right-to-left isolate. */
    private static final String HOSTILE = new String(
            new int[]{0x1B, '[', '3', '1', 'm', 0x07, '\r', 0x7F, 0x9B, 0x202E, 0x2067, 'x'}, 0, 12);
    private static final String ESCAPED = "\\u001b[31m\\u0007\\u000d\\u007f\\u009b\\u202e\\u2067x";
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\\n\\t]]");
    private static final String SELECT = "SELECT name FROM entries WHERE name LIKE '%x'";

    @TempDir
    private static Path data;
    private static long snapshot;

    @BeforeAll
    static void create() {
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            snapshot = namespace.snapshotSubtree("default", Namespace.ROOT_INODE, HOSTILE).readVersion();
            for (String name : List.of(HOSTILE, HOSTILE + "-removed", "two\nlines", "=1+1")) {
                namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name),
                        NewInode.directory(0755)), null);
            }
            namespace.apply(
                    new Mutation.RemoveSubtree("default", Namespace.ROOT_INODE, FileName.of(HOSTILE + "-removed")),
                    null);
        }
    }

    /** Returns the output followed by the error stream. */
    private static String run(boolean onTerminal, String... arguments) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
        CommandLineRun.run(new Terminal(InputStream.nullInputStream(), stream, stream, false, onTerminal),
                Stream.concat(Stream.of(arguments), Stream.of("--data", data.toString())).toArray(String[]::new));
        return printed.toString(StandardCharsets.UTF_8);
    }

    private static void assertEscaped(String printed) {
        assertFalse(CONTROL.matcher(printed).find(), printed);
        assertTrue(printed.contains("[31m\\u0007"), printed);
    }

    @Test
    void tablesAndMessagesOfCommandsAreEscapedAlsoInAPipe() {
        for (List<String> command : List.of(List.of("trash", "list"), List.of("snapshot", "list"),
                List.of("snapshot", "diff", "/", Long.toString(snapshot)), List.of("rm", "/missing" + HOSTILE),
                List.of("fsck", HOSTILE))) {
            assertEscaped(run(false, command.toArray(String[]::new)));
        }
    }

    @Test
    void everyFormatOfTheShellIsEscapedOnATerminal() {
        List<String> formats = List.of("table", "vertical", "csv", "tsv", "json", "xmlattr", "xmlelements", "safe-csv",
                "safe-tsv");
        String printed = run(true, "sql", "-e", formats.stream()
                .map(format -> "!outputformat " + format + "\n" + SELECT + ";\n").collect(Collectors.joining()));
        assertEscaped(printed);
        assertEquals(formats.size(), printed.lines().filter(line -> line.contains("[31m")).count(), printed);
        assertEscaped(run(true, "export", "-"));
    }

    @Test
    void errorsAndColumnLabelsOfTheShellAreEscaped() {
        String failing = "SELECT INODE_OF(name || '/missing'), CAST(name AS INTEGER) FROM entries WHERE name LIKE '%x'";
        assertEscaped(run(false, "sql", "--format", "csv", "-e", failing));
        assertEscaped(run(false, "sql", "-e", "!set color true", "-e", failing));
        assertEscaped(run(false, "sql", "-e", "SELECT 1 AS \"" + HOSTILE.replace("\r", "") + "\""));
    }

    @Test
    void theShellAlignsEscapedValuesAndKeepsARowOnOneLine() {
        List<String> lines = run(false, "sql", "-e", "SELECT name FROM entries").lines().toList();
        assertEquals(1, lines.stream().map(String::length).distinct().count(), lines::toString);
        assertTrue(lines.contains("| " + ESCAPED + " |"), lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.startsWith("| two\\nlines ")), lines::toString);
    }

    @Test
    void outputForProgramsIsLossless() throws IOException {
        ObjectMapper json = new ObjectMapper();
        assertEquals("\"name\"\n\"" + HOSTILE + "\"\n", run(false, "sql", "--format", "csv", "-e", SELECT));
        assertEquals(HOSTILE, json.readTree(run(false, "sql", "--format", "json", "-e", SELECT)).findValue("name")
                .asText());
        assertEquals(HOSTILE, json.readTree(run(true, "snapshot", "list", "--json")).findValue("label").asText());
        assertTrue(run(false, "export", "-").contains(HOSTILE.substring(7)));
    }

    @Test
    void theSafeFormatsMakeNoFormulasAndKeepNumbers() {
        String select = "SELECT name, -5 AS \"@n\", ' +x' AS a, 'a;-b' AS b, 'a-b' AS c, CAST(NULL AS VARCHAR) AS d"
                + " FROM entries WHERE name LIKE '=%'";
        String safe = """
                "name","'@n","a","b","c","d"
                "'=1+1","-5","' +x","a;'-b","a-b",
                """;
        assertEquals(safe, run(false, "sql", "--format", "safe-csv", "-e", select));
        assertEquals(safe.replace(',', '\t'), run(false, "sql", "--format", "safe-tsv", "-e", select));
        assertEquals(safe.replace("'", ""), run(false, "sql", "--format", "csv", "-e", select));
    }
}
