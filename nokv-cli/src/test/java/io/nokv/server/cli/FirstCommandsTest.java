package io.nokv.server.cli;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.support.Terminal;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first commands tell a person what has happened and what to do next, and a pipe keeps its output. */
final class FirstCommandsTest {
    @TempDir
    private Path directory;

    private static String say(UserShell shell, String line) {
        CapturedRun run = shell.onTerminal(line.split(" ", -1)).expect(0);
        return run.out() + run.err();
    }

    private static void assertLacks(String text, String... noise) {
        Stream.of(noise).forEach(word -> assertFalse(text.contains(word), () -> word + " in: " + text));
    }

    @Test
    void theHelpFitsAScreenAndLeadsToAllCommands() {
        String help = CapturedRun.of("--help").expect(0).out();
        assertTrue(help.lines().count() <= 24 && help.lines().allMatch(line -> line.length() <= 120), help);
        Stream.of("import", "track", "fuse", "nokv help commands").forEach(word -> assertContains(word, help));
        String all = CapturedRun.of("help", "commands").expect(0).out();
        NokvCommand.parser(Terminal.ofProcess()).getSubcommands().keySet()
                .forEach(name -> assertContains("\n  " + name + " ", all));
        assertEquals(CapturedRun.of("version").out(), CapturedRun.of("--version").expect(0).out());
    }

    @ParameterizedTest
    @CsvSource({"ls, READDIRPLUS", "du -h, DU(", "find . -name x, FROM files", "mount /mnt/x, nokv fuse /mnt/x",
            "index /data, nokv import", "improt, nokv import", "mount lst, mount list"})
    void aWrongGuessGetsTheRightCommand(String line, String hint) {
        assertContains(hint, CapturedRun.of(line.split(" ", -1)).expect(2).err());
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void anImportSpeaksInUnitsOnlyOnATerminal() throws IOException {
        UserShell project = UserShell.at(directory).cd("project");
        Files.write(project.cd("source").file("f"), new byte[3 << 20]);
        assertLacks(say(project, "init"), "Git", "warning");
        String first = say(project, "import ./source --path /s");
        assertContains("/s: 1 file and 0 directories, 3.0 MiB, read in ", first);
        assertContains("Entries: 1 new.\nNext: ", first);
        assertLacks(first, "special", "disappeared", "heap", "per imported entry");
        assertContains("No entry has changed.", say(project, "import ./source --path /s"));
        assertContains("0 special; 0 further hard links", project.ok("import ./source --path /s").out());
        say(project, "rm -r /s");
        assertContains("3.0 MiB", say(project, "trash list"));
        assertLacks(project.ok("trash list").out(), "MiB");
        project.fails(2, "run nokv server", "import ./source --follow");
    }

    @Test
    @Tag(Tier.INTEGRATION)
    void aDatasetOutsideGitGetsNoAdviceAboutIt() throws IOException {
        UserShell project = UserShell.at(directory).cd("project");
        Files.write(project.cd("numbers").file("f"), new byte[8 << 10]);
        say(project, "init");
        String tracked = say(project, "track numbers --label v1 -m First");
        assertContains("8.0 KiB transferred", tracked);
        assertLacks(tracked, "git", "Git");
        assertLacks(say(project, "status"), "inline bytes", "postgres mode", "format:");
        assertContains("\"inline_bytes\"", say(project, "status --json"));
        assertEquals("4096", project.status("inline bytes"));
        String list = say(project, "snapshot list");
        assertTrue(list.matches("(?s).*\n/datasets/numbers +v1 .* First\n"), list);
        assertLacks(project.ok("snapshot list").out(), "Parents:");
        project.fails(1, "nmbers: no such file or directory; the tracked paths are numbers", "push nmbers");
        Files.delete(project.file("numbers/f"));
        Files.delete(project.file("numbers"));
        assertEquals("pulled /datasets/numbers@v1: 1 created, 0 changed, 0 removed; 8.0 KiB transferred\n",
                say(project, "pull numbers"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theQuickstartShowsRealPaths() throws IOException {
        UserShell project = UserShell.at(directory).cd("project");
        Path file = Files.write(project.cd("s/d").file("f.txt"), new byte[1]);
        String tour = say(project, "quickstart --init --same-path ./s");
        assertContains(file.toString(), tour);
        assertLacks(tour, "Git", "EXPLAIN");
    }
}
