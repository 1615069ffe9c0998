package io.nokv.server.cli.sql;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sqlline.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv sql}. */
@Command(name = "sql", description = {
        "The SQL shell (sqlline). Without a URL on the database of the data directory, which is made when it "
                + "does not exist.",
        "With -e or -f, or when the input is no terminal, runs the statements and ends: with 1 at the first that fails."
                + " Results go to the output, the numbers of changed rows to the error stream."}, footer = {
                        "", "Example: nokv sql -e \"SELECT type, count(*) FROM entries GROUP BY type\"",
                        "         nokv sql jdbc:nokv://127.0.0.1:8765/default -f report.sql --format csv"})
public final class SqlCommand implements Callable<Integer> {
    /** Stands for bytes that could not be decoded, and for itself. */
    private static final char UNKNOWN = '\uFFFD';

    private final Terminal terminal;

    @Parameters(arity = "0..1", paramLabel = "URL", description = "jdbc:nokv://HOST:PORT/MOUNT, jdbc:nokv:file:DIR;mount=M or jdbc:nokv:mem:NAME.")
    private String url;

    @Option(names = {"-e", "--execute"}, paramLabel = "SQL", description = "Runs this; may be given several times.")
    private List<String> statements = List.of();

    @Option(names = {"-f",
            "--file"}, paramLabel = "FILE", description = "Runs the statements of a file in UTF-8, or in UTF-16 with a byte-order mark.")
    private Path file;

    @Option(names = "--format", paramLabel = "FORMAT", description = "How results look: table (default), vertical, csv, tsv, json or xmlattr; safe-csv or safe-tsv for spreadsheets; parquet for one result.")
    private String format;

    @Option(names = {"-o",
            "--output"}, paramLabel = "FILE", description = "Writes the results of a script to this file; as Parquet if it ends in .parquet.")
    private String output;

    @Option(names = {"-q", "--quiet"}, description = "Does not tell how many rows a change affected.")
    private boolean quiet;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "Default: the mount of the configuration.")
    private String mount;

    @Mixin
    private ConfigArguments where;

    SqlCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (url != null && where.dataGiven()) {
            throw new CommandFailure(ExitCode.USAGE, "either a URL or --data, not both");
        }
        if (url == null) {
            where.requireFiles();
        }
        statements.forEach(SqlCommand::requireTyped);
        Map<String, String> settings = new TreeMap<>();
        boolean parquet = format == null
                ? output != null && output.toLowerCase(Locale.ROOT).endsWith(".parquet")
                : format.equalsIgnoreCase("parquet");
        if (format != null && !parquet) {
            settings.put("outputFormat", format);
        }
        if (quiet) {
            settings.put("silent", "true");
        }
        String at = url != null ? url : url(where.dataDirectory(), mount == null ? where.config().mount() : mount);
        if (output == null && !parquet) {
            return Shell.run(at, statements, file, settings, terminal.shell());
        }
        if (statements.isEmpty() && file == null && terminal.interactiveInput()) {
            throw new CommandFailure(ExitCode.USAGE, "--output and --format parquet need statements; use -e or -f");
        }
        return new ScriptOutput(terminal, output == null ? "-" : output, parquet).run(at, statements, file, settings);
    }

    /** The JVM decodes an argument that is no UTF-8 with question marks in place of what it does not know. */
    private static void requireTyped(String statement) {
        if (statement.indexOf(UNKNOWN) < 0) {
            return;
        }
        try {
            if (!isTyped(statement, Files.readAllBytes(Path.of("/proc/self/cmdline")))) {
                throw new CommandFailure(ExitCode.FAILED,
                        "-e is not UTF-8: set the terminal to UTF-8, or run the statements from a file");
            }
        } catch (IOException e) {
            // Not Linux: what was typed cannot be known.
            return;
        }
    }

    /** @param commandLine of this process, as the system has it */
    public static boolean isTyped(String statement, byte[] commandLine) {
        return new String(commandLine, StandardCharsets.ISO_8859_1)
                .contains(new String(statement.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }

    public static String url(Path directory, String mount) {
        return "jdbc:nokv:file:" + directory + ";mount=" + mount;
    }
}
