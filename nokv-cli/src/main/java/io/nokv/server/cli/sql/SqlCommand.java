package io.nokv.server.cli.sql;

import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConnectionArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.transfer.BackupArguments;
import io.nokv.sqlline.Shell;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv sql}. */
@Command(name = "sql", description = {
        "Opens the SQL shell, or runs a SQL script.",
        "The shell is sqlline. Without a URL, it uses the database that nokv status shows. Outside a project, it creates that database if necessary.",
        "With -e or -f, or if standard input is not a terminal, it runs the statements and exits. "
                + "The first statement that fails ends the script with exit code 1. Results go to standard "
                + "output, and counts of affected rows go to standard error."}, footer = {
                        "", "Example: nokv sql -e \"SELECT type, count(*) FROM entries GROUP BY type\"",
                        "         nokv sql --url nokv://db.example/default -f report.sql --format csv"})
public final class SqlCommand implements Callable<Integer> {
    /** Stands for bytes that could not be decoded, and for itself. */
    private static final char UNKNOWN = '\uFFFD';
    private static final Pattern MOUNT_IN_URL = Pattern.compile("(?:^jdbc:nokv://[^/?]*/|[?&;]mount=)([^?&;]+)");

    private final Terminal terminal;

    @Parameters(arity = "0..1", paramLabel = "URL", description = "The database: nokv://HOST:PORT/MOUNT, jdbc:nokv://HOST:PORT/MOUNT, jdbc:nokv:file:DIR;mount=M or "
            + "jdbc:nokv:mem:NAME.")
    private String url;

    @Option(names = {"-e", "--execute"}, paramLabel = "SQL", description = "Runs these statements. Can be repeated.")
    private List<String> statements = List.of();

    @Option(names = {"-f",
            "--file"}, paramLabel = "FILE", description = "Runs the statements in this file, after those of -e. The file must be UTF-8, or UTF-16 "
                    + "with a byte-order mark.")
    private Path file;

    @Option(names = "--format", paramLabel = "FORMAT", description = "The output format: table (default), vertical, csv, tsv, json or xmlattr. Use safe-csv or safe-tsv for spreadsheets, "
            + "parquet for a script with a single result, and nul if that result is a list of paths for xargs -0.")
    private String format;

    @Option(names = {"-o",
            "--output"}, paramLabel = "FILE", description = "Writes the results of a script to this file, which is created only if the script "
                    + "succeeds. A name that ends in .parquet selects Parquet.")
    private String output;

    @Option(names = {"-q", "--quiet"}, description = "Does not print the counts of affected rows.")
    private boolean quiet;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The session's mount. If a JDBC URL names a mount too, it must be the same one. Default: the configured mount, or "
            + "\"default\".")
    private String mount;

    @Mixin
    private BackupArguments backup;

    @Mixin
    private ConnectionArguments where;

    SqlCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        where.acceptJdbc(url);
        if (backup.isGiven() && (where.namesServer() || where.dataGiven())) {
            throw new CommandFailure(ExitCode.USAGE, "--backup cannot be combined with a URL or --data");
        }
        statements.forEach(SqlCommand::requireTyped);
        Map<String, String> settings = new TreeMap<>();
        boolean parquet = format == null
                ? output != null && output.toLowerCase(Locale.ROOT).endsWith(".parquet")
                : format.equalsIgnoreCase("parquet");
        ScriptOutput.Form form = parquet
                ? ScriptOutput.Form.PARQUET
                : "nul".equalsIgnoreCase(format) ? ScriptOutput.Form.NUL : ScriptOutput.Form.TEXT;
        if (form == ScriptOutput.Form.NUL && (output == null || output.equals("-"))
                && terminal.data().equals(terminal.out())) {
            throw new CommandFailure(ExitCode.USAGE,
                    "cannot write raw paths to a terminal; use a pipe, or specify a file with --output");
        }
        if (format != null && form == ScriptOutput.Form.TEXT) {
            settings.put("outputFormat", format);
        }
        if (quiet) {
            settings.put("silent", "true");
        }
        if (where.givenJdbcUrl() != null) {
            return run(withMount(where.jdbcUrl(null), mount), form, settings);
        }
        String chosen = mount == null ? where.config().mount() : mount;
        return backup.isGiven()
                ? backup.withUrl(terminal, where.config(), quiet, at -> run(withMount(at, chosen), form, settings))
                : run(where.jdbcUrl(chosen), form, settings);
    }

    private int run(String at, ScriptOutput.Form form, Map<String, String> settings) {
        if (output == null && form == ScriptOutput.Form.TEXT) {
            return Shell.run(at, statements, file, settings, terminal.shell());
        }
        if (statements.isEmpty() && file == null && terminal.interactiveInput()) {
            throw new CommandFailure(ExitCode.USAGE,
                    (form == ScriptOutput.Form.NUL ? "--format nul" : "--output and --format parquet")
                            + " cannot be used in the interactive shell; "
                            + "pass the statements with -e or -f");
        }
        return new ScriptOutput(terminal, output == null ? "-" : output, form).run(at, statements, file, settings);
    }

    /** Returns {@code url} with the mount of the option --mount, which may be null. Rejects a URL that names another mount. */
    static String withMount(String url, String mount) {
        if (mount == null) {
            return url;
        }
        Matcher named = MOUNT_IN_URL.matcher(url);
        boolean isRemote = url.startsWith("jdbc:nokv://");
        if (!url.startsWith("jdbc:nokv:")) {
            throw new CommandFailure(ExitCode.USAGE, "--mount needs a URL that starts with jdbc:nokv:");
        }
        if (!named.find()) {
            return isRemote
                    ? url + (url.contains("?") ? "&" : "?") + "mount="
                            + URLEncoder.encode(mount, StandardCharsets.UTF_8)
                    : url + ";mount=" + mount;
        }
        if (!named.group(1).equals(mount)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the URL names mount " + named.group(1) + ", but --mount names " + mount + "; specify only one");
        }
        return url;
    }

    /** The JVM decodes an argument that is no UTF-8 with question marks in place of what it does not know. */
    private static void requireTyped(String statement) {
        if (statement.indexOf(UNKNOWN) < 0) {
            return;
        }
        try {
            if (!isTyped(statement, Files.readAllBytes(Path.of("/proc/self/cmdline")))) {
                throw new CommandFailure(ExitCode.FAILED,
                        "the argument of -e is not valid UTF-8; "
                                + "set the terminal to UTF-8, or run the statements from a file");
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
}
