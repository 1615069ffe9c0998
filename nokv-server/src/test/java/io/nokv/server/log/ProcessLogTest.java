package io.nokv.server.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.LogSection;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a process says on its error stream. */
class ProcessLogTest {
    private static final String PROPERTY = "java.util.logging.config.file";

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final System.Logger log = System.getLogger("io.nokv.test");
    private String before;
    private Level rootLevel;

    /** The launcher sets the property to nothing. */
    @BeforeEach
    void install() {
        before = System.setProperty(PROPERTY, "");
        rootLevel = Logger.getLogger("").getLevel();
        ProcessLog.install(new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void uninstall() {
        ProcessLog.configure(section("info", Map.of(), "text"));
        Logger root = Logger.getLogger("");
        root.setLevel(rootLevel);
        Logger.getLogger("io.nokv").setLevel(null);
        for (Handler handler : root.getHandlers()) {
            if (handler instanceof ProcessLog) {
                root.removeHandler(handler);
            }
        }
        if (before == null) {
            System.clearProperty(PROPERTY);
        } else {
            System.setProperty(PROPERTY, before);
        }
    }

    private static LogSection section(String level, Map<String, String> levels, String format) {
        return new LogSection(level, levels, format, null);
    }

    private String said() {
        String said = err.toString(StandardCharsets.UTF_8);
        err.reset();
        return said;
    }

    @Test
    void aCommandSaysWarningsAndErrorsWithTheirStacks() {
        log.log(System.Logger.Level.INFO, "for nobody");
        log.log(System.Logger.Level.WARNING, "version {0}", "seven");
        log.log(System.Logger.Level.ERROR, "incident 1", new IllegalStateException("why"));
        String said = said();
        assertTrue(said.contains("Z WARNING io.nokv.test: version seven\n"), said);
        assertTrue(said.contains("ERROR io.nokv.test: incident 1\njava.lang.IllegalStateException: why\n\tat "), said);
        assertFalse(said.contains("for nobody"), said);
    }

    @Test
    void levelsAreThoseOfPackages() {
        ProcessLog.configure(section("warning", Map.of("io.nokv.test", "debug"), "text"));
        log.log(System.Logger.Level.DEBUG, "small things");
        System.getLogger("io.nokv.other").log(System.Logger.Level.INFO, "for nobody");
        assertTrue(said().endsWith(" DEBUG io.nokv.test: small things\n"));
        ProcessLog.configure(section("debug", Map.of(), "text"));
        System.getLogger("io.nokv.other").log(System.Logger.Level.DEBUG, "ours");
        System.getLogger("org.library").log(System.Logger.Level.DEBUG, "for nobody");
        assertTrue(said().endsWith(" DEBUG io.nokv.other: ours\n"));
    }

    /** A name, a statement or the message of a failure could otherwise pretend to be a line of the log. */
    @Test
    void textOfUsersStaysInItsLine() {
        String text = "a\n2026-12-20T00:00:00Z INFO x: forged\r\u001b[2J\u0085\u2028\u202eb ü";
        log.log(System.Logger.Level.ERROR, text, new IllegalStateException(text, new RuntimeException(text)));
        String said = said();
        String shown = "a\\n2026-12-20T00:00:00Z INFO x: forged\\u000d\\u001b[2J\\u0085\\u2028\\u202eb ü";
        assertTrue(said.contains("ERROR io.nokv.test: " + shown + "\njava.lang.IllegalStateException: " + shown + "\n"),
                said);
        assertTrue(said.contains("\nCaused by: java.lang.RuntimeException: " + shown + "\n"), said);
        assertEquals(0, said.lines().filter(line -> line.startsWith("2026-12-20T00")).count(), said);
    }

    @Test
    void asJsonEachRecordIsAnObjectInALine() throws Exception {
        ProcessLog.configure(section("info", Map.of(), "json"));
        log.log(System.Logger.Level.ERROR, "incident 4f: a\nb", new IllegalStateException("why\nso"));
        ProcessLog.fail(System.err, "nokv: it did not start");
        String[] lines = said().split("\n");
        assertEquals(2, lines.length);
        JsonNode record = new ObjectMapper().readTree(lines[0]);
        assertEquals("incident 4f: a\nb", record.get("message").textValue());
        assertEquals("error", record.get("level").textValue());
        assertEquals("error", record.get("log.level").textValue());
        assertEquals("io.nokv.test", record.get("log.logger").textValue());
        assertEquals("4f", record.get("error.id").textValue());
        assertEquals("why\nso", record.get("error.message").textValue());
        assertTrue(record.get("error.stack_trace").textValue().contains("\n\tat "), lines[0]);
        assertTrue(record.get("@timestamp").textValue().endsWith("Z"), lines[0]);
        JsonNode failure = new ObjectMapper().readTree(lines[1]);
        assertEquals("nokv: it did not start", failure.get("message").textValue());
        assertNull(failure.get("error.id"));
    }

    @Test
    void aChangedConfigurationCountsWhileTheServerRuns(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("nokv.json"), "{}");
        LogSection first = ConfigFile.find(file, directory).log();
        ProcessLog.configure(first);
        LogReload reload = new LogReload(file, first, () -> ConfigFile.find(file, directory).log());
        reload.look();
        assertEquals("", said());
        Files.writeString(file, "{ \"log\": { \"level\": \"debug\" } }");
        reload.look();
        log.log(System.Logger.Level.DEBUG, "small things");
        assertTrue(said().endsWith(" DEBUG io.nokv.test: small things\n"));
        Files.writeString(file, "{ \"log\": { \"level\": \"loudest\" } }");
        reload.look();
        String said = said();
        assertTrue(said.contains("keeping the previous settings") && said.contains("loudest"), said);
        log.log(System.Logger.Level.DEBUG, "small things");
        assertTrue(said().endsWith(" DEBUG io.nokv.test: small things\n"));
    }
}
