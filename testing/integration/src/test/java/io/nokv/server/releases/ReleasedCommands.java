package io.nokv.server.releases;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.server.cli.CommandLineRun;
import io.nokv.server.cli.support.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.regex.Pattern;

/** A program that runs a release's commands in one JVM, which saves a start for each. It stops at the first whose output is unexpected. */
final class ReleasedCommands {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");

    private ReleasedCommands() {}

    static List<String> words(String command) {
        return WORD.matcher(command).results().map(word -> word.group(word.group(1) == null ? 0 : 1)).toList();
    }

    /** Takes lines of {@code command-session.txt}, and prints each that has passed. */
    public static void main(String[] lines) {
        for (String line : lines) {
            String[] fields = line.split(" \\| ", -1);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(bytes, true, UTF_8);
            int code = CommandLineRun.run(new Terminal(InputStream.nullInputStream(), out, out, false, false),
                    words(fields[0]).toArray(String[]::new));
            if (code != 0 || !Pattern.compile(fields[1]).matcher(bytes.toString(UTF_8)).find()) {
                System.err.println(line + "\n" + bytes.toString(UTF_8));
                System.exit(1);
            }
            System.out.println(line);
        }
        System.exit(0);
    }
}
