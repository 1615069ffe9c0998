package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.Directories;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Git's commands that delete ignored files leave a project's database, blobs and keys alone. */
@Tag(Tier.SYSTEM)
final class GitCleanTest {
    private static void git(UserShell shell, String arguments) throws IOException, InterruptedException {
        ProcessBuilder git = shell
                .prepare(new ProcessBuilder(
                        ("git -c user.name=a -c user.email=a@example.org " + arguments).split(" ", -1)));
        git.environment().putAll(Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_NOSYSTEM", "1"));
        ChildProcess.run(git);
    }

    @ParameterizedTest
    @CsvSource({"clean -xdf, false", "stash --all, false", "clean -xdf, true"})
    void theDataSurvives(String command, boolean isOfEarlierRelease, @TempDir Path home) throws Exception {
        UserShell project = UserShell.at(home).cd("p");
        assertFalse(project.ok("init").err().contains("warning"));
        String bytes = "x".repeat(10_000);
        Files.writeString(project.cd("in").file("f"), bytes);
        project.ok("push ./in /d --label v1");
        if (isOfEarlierRelease) {
            for (String directory : List.of("nokv-data", "nokv-data-blobs")) {
                Directories.delete(project.file(directory + "/.git"));
            }
            project.ok("mount register other");
        } else {
            project.ok("secure --host localhost");
        }
        git(project, "init --quiet");
        git(project, "add nokv.json nokv.project .gitignore");
        git(project, "commit --quiet --message project");
        git(project, command);

        assertFalse(Files.exists(project.file("in")));
        assertTrue(isOfEarlierRelease || Files.exists(project.file("nokv-secrets/ca.key")));
        project.ok("pull /d@v1 ./out");
        assertEquals(bytes, Files.readString(project.file("out/f")));
    }
}
