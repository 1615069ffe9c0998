package io.nokv.sqlline;

import io.nokv.sqlline.Script.Command;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;
import sqlline.BuiltInProperty;
import sqlline.DispatchCallback;
import sqlline.SqlLine;

/** Runs the shell, once per call. Not for several threads at once: it borrows the process's default time zone. */
public final class Shell {
    /** Every statement succeeded. */
    public static final int OK = 0;
    /**
     * A statement failed and the ones after it were not executed, or the script was refused and nothing was: it is no text,
     * or a quote, a comment or a parenthesis has no end.
     */
    public static final int FAILED = 1;
    /** The arguments make no sense, such as an unknown setting or a missing script. */
    public static final int USAGE = 2;
    /** The database cannot be opened. */
    public static final int UNAVAILABLE = 3;

    /** Sqlline's, for the setting {@code outputFormat}; those that people want come first. */
    static final List<String> FORMATS = List.of("table", "vertical", "csv", "tsv", "json", "xmlattr", "xmlattrs",
            "xmlelements", "ansiconsole");
    /** The formats that {@link NokvApplication} adds. */
    private static final List<String> SAFE_FORMATS = List.of(NokvApplication.SAFE_CSV, NokvApplication.SAFE_TSV);

    private static final String INPUT = "standard input";

    /**
     * @param in read for statements when neither statements nor a file are given and it is no terminal
     * @param terminal whether to be interactive in that case
     * @param outputIsTerminal whether control characters are escaped in every format, also in CSV, TSV and XML
     */
    public record Streams(InputStream in, OutputStream out, OutputStream err, boolean terminal,
            boolean outputIsTerminal) {
        /** Creates streams whose input and output are either both a terminal or both not. */
        public Streams(InputStream in, OutputStream out, OutputStream err, boolean terminal) {
            this(in, out, err, terminal, terminal);
        }

        /** Those of the process. */
        public static Streams ofProcess() {
            return new Streams(System.in, System.out, System.err, isTerminal());
        }

        private static boolean isTerminal() {
            return System.console() != null && System.console().isTerminal();
        }
    }

    /** A consumer of query results that takes the place of the output. */
    @FunctionalInterface
    public interface ResultSink {
        /** Reads all rows, and returns their number. An exception fails the statement. */
        long write(ResultSet rows) throws SQLException;
    }

    private Shell() {}

    /** {@link #run(String, List, Path, Map, Streams)} with sqlline's settings as they are. */
    public static int run(String url, List<String> statements, Path file, Streams streams) {
        return run(url, statements, file, Map.of(), streams);
    }

    /**
     * Executes {@code statements}, then {@code file}; without either, reads the input or talks to the terminal. Results go to
     * the output; the error stream also says how many rows each change affected, unless the setting {@code silent} is on.
     *
     * @param url of a database
     * @param statements each may hold several, separated by semicolons; sqlline's commands begin with '!'
     * @param file a script in UTF-8, or in UTF-16 with a byte-order mark, or null
     * @param settings sqlline's, such as {@code outputFormat} to {@code csv}
     * @return one of the codes above
     */
    public static int run(String url, List<String> statements, Path file, Map<String, String> settings,
            Streams streams) {
        return run(url, statements, file, settings, streams, null);
    }

    /** Runs as {@link #run(String, List, Path, Map, Streams)} does, but passes the results of a script to {@code sink} unless it is null. */
    public static int run(String url, List<String> statements, Path file, Map<String, String> settings,
            Streams streams, ResultSink sink) {
        PrintStream err = new EscapingPrintStream(streams.err);
        String format = settings.get("outputFormat");
        List<String> formats = Stream.concat(FORMATS.stream(), SAFE_FORMATS.stream()).toList();
        if (format != null && !formats.contains(format.toLowerCase(Locale.ROOT))) {
            err.println("unknown output format " + format + "; choose one of " + String.join(", ", formats));
            return USAGE;
        }
        boolean interactive = statements.isEmpty() && file == null && streams.terminal;
        List<Command> commands;
        try {
            commands = interactive ? List.of() : commands(statements, file, streams.in);
        } catch (ScriptException e) {
            err.println(e.getMessage());
            return FAILED;
        } catch (NoSuchFileException e) {
            err.println("script " + file + " does not exist");
            return USAGE;
        } catch (IOException e) {
            err.println("cannot read the script: " + e.getMessage());
            return USAGE;
        }
        Home.prepare();
        TimeZone zone = TimeZone.getDefault();
        // sqlline shows times by Timestamp.toString, which uses the default zone.
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        try {
            // Kept open meanwhile, so that an embedded database is opened once.
            Connection probe = DriverManager.getConnection(url);
            try {
                Map<String, String> all = withDefaults(settings, probe);
                return interactive
                        ? talk(url, all, streams, err)
                        : execute(url, commands, all, streams, err, sink);
            } finally {
                probe.close();
            }
        } catch (SQLException e) {
            err.println(e.getMessage());
            return UNAVAILABLE;
        } finally {
            TimeZone.setDefault(zone);
            flush(streams);
        }
    }

    /** Returns the settings with which the shell keeps the session's isolation level. */
    private static Map<String, String> withDefaults(Map<String, String> settings, Connection connection)
            throws SQLException {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("isolation", switch (connection.getTransactionIsolation()) {
            case Connection.TRANSACTION_READ_COMMITTED -> "TRANSACTION_READ_COMMITTED";
            case Connection.TRANSACTION_SERIALIZABLE -> "TRANSACTION_SERIALIZABLE";
            default -> "TRANSACTION_REPEATABLE_READ";
        });
        all.putAll(settings);
        return all;
    }

    private static List<Command> commands(List<String> statements, Path file, InputStream in)
            throws IOException, ScriptException {
        List<Command> commands = new ArrayList<>();
        for (String text : statements) {
            commands.addAll(Script.split("", text));
        }
        if (file != null) {
            String name = file.toString();
            commands.addAll(Script.split(name, ScriptText.decode(name, Files.readAllBytes(file))));
        } else if (statements.isEmpty()) {
            commands.addAll(Script.split(INPUT, ScriptText.decode(INPUT, in.readAllBytes())));
        }
        return commands;
    }

    private static int execute(String url, List<Command> commands, Map<String, String> settings, Streams streams,
            PrintStream err, ResultSink sink) {
        NokvSqlLine line = new NokvSqlLine(true, streams.outputIsTerminal);
        line.sendResultsTo(sink);
        // What the terminal library says while starting is for nobody.
        line.setOutputStream(OutputStream.nullOutputStream());
        line.setErrorStream(err);
        try {
            NokvApplication.installForScripts(line);
            line.setOutputStream(new ResultBuffer(streams.out, line::mayBufferRows));
            if (!set(line, settings, err)) {
                return USAGE;
            }
            if (!succeeds(line, connect(url))) {
                return UNAVAILABLE;
            }
            boolean fine = line.run(commands);
            line.warnOfOpenTransaction();
            return fine ? OK : FAILED;
        } catch (IOException e) {
            err.println("the shell cannot start: " + e.getMessage());
            return FAILED;
        } finally {
            // The command says that it failed when no connection is left to be closed.
            line.setErrorStream(OutputStream.nullOutputStream());
            line.runCommands(List.of("!closeall"), new DispatchCallback());
        }
    }

    private static boolean succeeds(SqlLine line, String command) {
        DispatchCallback callback = new DispatchCallback();
        line.runCommands(List.of(command), callback);
        return callback.isSuccess();
    }

    private static String connect(String url) {
        ShellLogin login = ShellLogin.of(url);
        return "!connect " + quoted(login.url()) + " \"\" " + quoted(login.password());
    }

    private static String quoted(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static boolean set(SqlLine line, Map<String, String> settings, PrintStream err) {
        for (Map.Entry<String, String> e : settings.entrySet()) {
            if (BuiltInProperty.valueOf(e.getKey(), true) == null
                    || !line.getOpts().set(e.getKey(), e.getValue(), true)) {
                err.println("unknown shell setting: " + e.getKey() + "=" + e.getValue());
                return false;
            }
        }
        return true;
    }

    private static int talk(String url, Map<String, String> settings, Streams streams, PrintStream err) {
        NokvSqlLine line = new NokvSqlLine(false, streams.outputIsTerminal);
        line.setOutputStream(streams.out);
        line.setErrorStream(err);
        NokvApplication.install(line);
        if (!set(line, settings, err)) {
            return USAGE;
        }
        try {
            ShellLogin login = ShellLogin.of(url);
            line.begin(new String[]{"-u", login.url(), "-n", "", "-p", login.password()}, null, true);
            line.warnOfOpenTransaction();
            return OK;
        } catch (IOException e) {
            err.println("the shell cannot start: " + e.getMessage());
            return FAILED;
        }
    }

    private static void flush(Streams streams) {
        try {
            streams.out.flush();
            streams.err.flush();
        } catch (IOException e) {
            // Whoever reads the other end has gone.
        }
    }
}
