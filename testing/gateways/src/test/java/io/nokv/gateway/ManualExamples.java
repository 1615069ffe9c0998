package io.nokv.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The shell examples of a reference page that need a running gateway. */
public final class ManualExamples {
    private static final Pattern EXAMPLE = Pattern.compile("```sh\n(.*?)```(?:\n\n```text\n(.*?)```)?", Pattern.DOTALL);

    private ManualExamples() {}

    /**
     * Runs each {@code sh} block of a page in a shell of its own, and compares its output with the {@code text} block that follows.
     *
     * @param replacements the test's addresses and paths, by those on the page
     * @param server the gRPC address for a block that consists of one {@code nokv} command
     */
    public static void run(String page, Map<String, String> replacements, String server)
            throws IOException, InterruptedException {
        String text = Files.readString(SourceTree.resolve(page));
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            text = text.replace(replacement.getKey(), replacement.getValue());
        }
        List<MatchResult> examples = EXAMPLE.matcher(text).results().toList();
        assertFalse(examples.isEmpty());
        for (MatchResult example : examples) {
            String script = example.group(1).strip();
            String output = script.startsWith("nokv ")
                    ? CapturedRun.of((script.substring("nokv ".length()) + " --addr " + server).split(" ", -1))
                            .expect(0).out()
                    : ChildProcess.run(new ProcessBuilder("env", "LC_ALL=C", "no_proxy=*", "bash", "-ec", script));
            if (example.group(2) != null) {
                assertEquals(example.group(2).strip(), output.strip(), script);
            }
        }
    }
}
