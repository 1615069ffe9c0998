package io.nokv.server;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs clients that are not written in Java. {@code build-tools/install-test-tools} installs them; a test is skipped where one is missing. */
public final class Programs {
    private static final Path ROOT = Path.of(System.getProperty("basedir", "")).toAbsolutePath().getParent();
    private static final String CURE = "; build-tools/install-test-tools installs it";

    /** @param out with the errors */
    public record Ended(int code, String out) {}

    private Programs() {}

    /** In the root of the source tree; code 127 when there is no such program. */
    public static Ended run(Map<String, String> environment, String... command) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true);
        builder.environment().putIfAbsent("NODE_PATH", ROOT.resolve(".nokv-build/node/node_modules").toString());
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        builder.environment().putAll(environment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Ended(process.waitFor(), out);
        } catch (IOException e) {
            return new Ended(127, e.toString());
        }
    }

    /** Skips the test unless {@code command} succeeds. */
    public static void require(String what, String... command) throws InterruptedException {
        if (run(Map.of(), command).code != 0) {
            abort("this machine has no " + what + CURE);
        }
    }

    /** An interpreter that can import {@code modules}: that of the PATH, or the system's, for which Debian installs them. */
    public static String python(String modules) throws InterruptedException {
        for (String python : List.of("python3", "/usr/bin/python3")) {
            if (run(Map.of(), python, "-c", "import " + modules).code == 0) {
                return python;
            }
        }
        return abort("this machine has no Python with " + modules + CURE);
    }
}
