package io.nokv.server;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** Runs clients that are not written in Java. {@code build-tools/install-test-tools} installs them; see {@link Tools} for a missing one. */
public final class Programs {
    /** @param out with the errors */
    public record Ended(int code, String out) {}

    private Programs() {}

    /** Returns a file below the directory into which {@code build-tools/install-test-clients} installs. */
    public static Path installed(String file) {
        return SourceTree.resolve(".nokv-build").resolve(file);
    }

    /** In the root of the source tree; code 127 when there is no such program. */
    public static Ended run(Map<String, String> environment, String... command) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(SourceTree.ROOT.toFile())
                .redirectErrorStream(true);
        builder.environment().putIfAbsent("NODE_PATH", SourceTree.resolve(".nokv-build/node/node_modules").toString());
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

    /** Skips the test, or fails it in CI, unless {@code command} succeeds. */
    public static void require(String what, String... command) throws InterruptedException {
        Tools.require(what, run(Map.of(), command).code == 0);
    }

    /** An interpreter that can import {@code modules}: that of the PATH, or the system's, for which Debian installs them. */
    public static String python(String modules) throws InterruptedException {
        String python = run(Map.of(), "python3", "-c", "import " + modules).code == 0 ? "python3" : "/usr/bin/python3";
        require("Python with " + modules, python, "-c", "import " + modules);
        return python;
    }
}
