package io.nokv.server.versioning;

import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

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

    private static ProcessBuilder command(Path directory, String line) {
        ProcessBuilder git = new ProcessBuilder(
                ("git -c user.name=test -c user.email=test@localhost -c gc.auto=0 " + line).split(" ", -1))
                .directory(directory.toFile());
        git.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        git.environment().putAll(Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_NOSYSTEM", "1"));
        return git;
    }
}
