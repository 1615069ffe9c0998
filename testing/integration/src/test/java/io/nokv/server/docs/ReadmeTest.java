package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the README's commands that need no server, with a small tree in place of /usr/share. */
@Tag(Tier.SYSTEM)
class ReadmeTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noCommandWarns(boolean isInGit) throws IOException, InterruptedException {
        Path tree = Files.createDirectories(directory.resolve("share/doc")).getParent();
        Files.writeString(tree.resolve("doc/a"), "text");
        UserShell shell = UserShell.at(directory).cd("clone");
        if (isInGit) {
            inShell(shell, "git init -q");
        }
        run(shell, "./nokv init");
        int commands = 0;
        for (Page.Block block : Page.of("README.md").section("Three jobs").blocks().subList(0, 2)) {
            for (String command : block.text().replace("/usr/share", tree.toString()).split("\n| && ", -1)) {
                commands += command.startsWith("./nokv ") ? 1 : 0;
                run(shell, command);
            }
        }
        assertEquals(5, commands);
    }

    private static void run(UserShell shell, String command) throws InterruptedException {
        if (!command.startsWith("./nokv ")) {
            inShell(shell, command);
            return;
        }
        CapturedRun run = shell.run(inShell(shell, "printf '%s\\n' " + command).lines().skip(1).toArray(String[]::new))
                .expect(0);
        assertFalse((run.out() + run.err()).toLowerCase(Locale.ROOT).contains("warning"), command + "\n" + run.err());
    }

    private static String inShell(UserShell shell, String script) throws InterruptedException {
        Programs.Ended ended = Programs.run(Map.of(), "bash", "-ec", "cd '" + shell.directory() + "'\n" + script);
        assertEquals(0, ended.code(), script + "\n" + ended.out());
        return ended.out();
    }
}
