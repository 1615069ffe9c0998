package io.nokv.server.cli.support;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Paths of this machine as the JVM got them from the command line, back to the bytes that were typed. */
public final class NativePath {
    /** What the JVM decoded the arguments with; in the C locale it is no UTF-8. */
    private static final Charset ARGUMENTS = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"),
            StandardCharsets.UTF_8);

    private NativePath() {}

    public static byte[] bytes(String path) {
        return path.getBytes(ARGUMENTS);
    }

    /** Prepends the working directory as the shell shows it, which may lead through symlinks, to a relative path. */
    public static String logical(String path) {
        return logical(path, System.getenv("PWD"), System.getProperty("user.dir"));
    }

    static String logical(String path, @Nullable String shown, String working) {
        if (path.startsWith("/")) {
            return path;
        }
        try {
            // A program that changes its directory may leave the variable as it is.
            if (shown != null && shown.startsWith("/") && Files.isSameFile(Path.of(shown), Path.of(working))) {
                return shown + "/" + path;
            }
        } catch (IOException | InvalidPathException _) {
            // The variable names no directory.
        }
        return working + "/" + path;
    }

    /** Prepends the working directory to a relative path. */
    public static String absolute(String path) {
        return path.startsWith("/") ? path : System.getProperty("user.dir") + "/" + path;
    }
}
