package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs of real Git, without the configuration of this machine. */
public final class Git {
    private Git() {}

    /** Runs commands, which are separated by semicolons, and returns the output of the last one. */
    public static String run(Path directory, String commands) throws IOException {
        String output = "";
        for (String line : commands.split("; ", -1)) {
            ProcessBuilder git = command(directory, line);
            try {
                output = ChildProcess.run(git);
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
        return output;
    }

    /** Returns false if a command stops at a conflict, or fails otherwise. */
    static boolean succeeds(Path directory, String line) throws IOException {
        return command(directory, line).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit().join().exitValue() == 0;
    }

    /** Returns the exit code and all output of a command. */
    static CapturedRun capture(Path directory, String line) throws IOException {
        Process git = command(directory, line).redirectErrorStream(true).start();
        String output = new String(git.getInputStream().readAllBytes(), UTF_8);
        return new CapturedRun(git.onExit().join().exitValue(), "", output);
    }

    private static ProcessBuilder command(Path directory, String line) {
        ProcessBuilder git = new ProcessBuilder(
                ("git -c user.name=test -c user.email=test@localhost -c gc.auto=0 " + line).split(" ", -1))
                .directory(directory.toFile());
        git.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        git.environment().putAll(Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_NOSYSTEM", "1"));
        // The hooks find the command of a GitTeam there.
        Stream.iterate(directory, Objects::nonNull, Path::getParent).map(at -> at.resolve(GitTeam.PROGRAMS))
                .filter(Files::isDirectory).findFirst()
                .ifPresent(programs -> git.environment().merge("PATH", programs.toString(),
                        (rest, first) -> first + ":" + rest));
        return git;
    }
}
