package io.nokv.sqlline;

import io.nokv.jdbc.SearchPathCatalog;
import io.nokv.jdbc.SessionStatus;
import io.nokv.sqlline.Script.Command;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jline.reader.History;
import org.jline.reader.LineReader;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.utils.AttributedString;
import sqlline.BuiltInProperty;
import sqlline.DispatchCallback;
import sqlline.ExtensibleSqlLine;

/** sqlline, with our {@link StatementParser} and our scripts. */
final class NokvSqlLine extends ExtensibleSqlLine {
    private static final String QUIT = "!quit";
    /** The formats in which an escape would change the value. In JSON it does not. */
    private static final Set<String> EXACT_FORMATS = Set.of("csv", "tsv", "xmlattr", "xmlattrs", "xmlelements");
    private static final Pattern FAREWELL = Pattern.compile("\\s*(exit|quit)\\s*;?\\s*", Pattern.CASE_INSENSITIVE);

    private static final Pattern HELP = Pattern.compile("\\s*help\\s*;?\\s*", Pattern.CASE_INSENSITIVE);
    /** The inputs that may contain a password: those with that word, and the commands that connect. */
    private static final Pattern SECRET = Pattern.compile("password|^\\s*!\\s*(con|op)",
            Pattern.CASE_INSENSITIVE | Pattern.MULTILINE);

    private static final Pattern SQL_COMMAND = Pattern.compile("^!sql\\s");
    private static final Pattern SETS_ZONE = Pattern.compile(
            "^(!sql\\s+)?set\\s+(\\w+\\s+)?\"?time\\s*zone|set_config\\s*\\(\\s*'timezone'", Pattern.CASE_INSENSITIVE);

    private final boolean forScripts;
    private final boolean outputIsTerminal;
    private final OpenTransaction transaction = new OpenTransaction();
    /** Null while a person types. */
    private Run running;
    private Shell.ResultSink sink;
    private final Map<Connection, InteractiveSession> sessions = new IdentityHashMap<>();
    /** Whether a statement has set the time zone. Until then, a script prints UTC. */
    private boolean hasSetZone;
    /**
     * The callback of the terminal's current input, which sqlline cancels at Ctrl-C. No statement reports its outcome to it, because that would
     * overwrite the cancellation.
     */
    private DispatchCallback typed = new DispatchCallback();
    private boolean hasLostOutput;
    /** Whether the format of a result depends on its width, as with psql's {@code \x auto}. */
    private boolean expandsIfWide = true;
    /** The session that the last prompt has shown, or null. */
    private InteractiveSession shownSession;

    /** The callback of one command, which Ctrl-C cancels. */
    private class Cancellable extends DispatchCallback {
        @Override
        public void trackSqlQuery(Statement tracked) {
            typed.trackSqlQuery(tracked);
        }

        @Override
        public boolean isCanceled() {
            return typed.isCanceled();
        }
    }

    /** A command, and the statement that sqlline executes for it. */
    private final class Run extends Cancellable {
        private final Command command;
        private Statement statement;

        Run(Command command) {
            this.command = command;
        }

        @Override
        public void trackSqlQuery(Statement tracked) {
            super.trackSqlQuery(tracked);
            statement = tracked;
        }
    }

    /** @param forScripts whether all that is said, but for errors, is how many rows a change affected */
    NokvSqlLine(boolean forScripts, boolean outputIsTerminal) {
        this.forScripts = forScripts;
        this.outputIsTerminal = outputIsTerminal;
    }

    /** Sends results to {@code target} instead of the output; null prints them. */
    void sendResultsTo(Shell.ResultSink target) {
        sink = target;
    }

    @Override
    protected long divert(ResultSet rows) throws SQLException {
        return sink == null ? -1 : sink.write(rows);
    }

    /** Escapes the values before the columns are aligned, so that each row stays on one line. */
    @Override
    protected ResultSet beforePrinting(ResultSet result) throws SQLException {
        ResultSet rows = PrintedValues.of(result, getOpts(), !forScripts, printedZone());
        return switch (getOpts().getOutputFormat()) {
            case "table", "vertical", "ansiconsole" -> MappedText.of(rows, ControlCharacters::escape);
            case NokvApplication.SAFE_CSV, NokvApplication.SAFE_TSV -> MappedText.of(rows, SpreadsheetCells::asText);
            case "json" -> MappedText.forJson(rows);
            default -> rows;
        };
    }

    @Override
    protected DatabaseMetaData catalogOf(Connection connection) throws SQLException {
        return SearchPathCatalog.of(connection);
    }

    @Override
    protected boolean fitsTables() {
        return !forScripts && running == null && expandsIfWide
                && getOpts().getMaxWidth() == NokvApplication.NO_MAX_WIDTH;
    }

    /** Executes {@code \x}. Without a mode, it switches between the two formats. */
    private void setExpanded(String mode) {
        boolean isOn = mode.isEmpty() ? !getOpts().getOutputFormat().equals("vertical") : mode.equals("on");
        getOpts().set(BuiltInProperty.OUTPUT_FORMAT, isOn ? "vertical" : "table");
        expandsIfWide = mode.equals("auto");
        info("Expanded display is " + (expandsIfWide ? "used automatically." : isOn ? "on." : "off."));
    }

    /** Returns the zone in which instants are printed with their offset, or null for UTC without an offset. */
    private ZoneId printedZone() throws SQLException {
        if (forScripts && !hasSetZone) {
            return null;
        }
        SessionStatus status = SessionStatus.of(currentConnection());
        if (status == null) {
            // Another driver does not report its zone. The offset still identifies the instant.
            return hasSetZone ? ZoneOffset.UTC : null;
        }
        return status.zone().normalized().equals(ZoneOffset.UTC) ? null : status.zone();
    }

    /** Executes the statements of an input one by one, because sqlline would ignore their errors. */
    @Override
    protected void execute(String input, DispatchCallback callback) {
        String text = SQL_COMMAND.matcher(input.strip()).replaceFirst("");
        boolean isTyped = running == null && !forScripts;
        if (isTyped) {
            typed = callback;
            // sqlline reuses the callback, which may still be cancelled.
            typed.setToSuccess();
        }
        boolean fine = true;
        try {
            for (String command : text.startsWith("!")
                    ? List.of(text)
                    : Script.split("", text).stream().map(Command::text).toList()) {
                if (isTyped && typed.isCanceled()) {
                    fine = error("cancelled, so the rest of the input was not executed");
                    break;
                }
                DispatchCallback outcome = isTyped ? new Cancellable() : callback;
                executeOne(command, isTyped, outcome);
                fine &= outcome.isSuccess();
                if (isExit() || (!fine && running != null && !getOpts().getForce())) {
                    break;
                }
            }
        } catch (ScriptException e) {
            fine = error(e.getMessage());
        }
        if (fine) {
            callback.setToSuccess();
        } else {
            callback.setToFailure();
        }
    }

    private void executeOne(String command, boolean isTyped, DispatchCallback callback) {
        String mode = isTyped ? PsqlCommands.expandedMode(command) : null;
        String table = isTyped && currentConnection() != null ? PsqlCommands.describedTable(command) : null;
        // In a failed transaction, only !tables can list the tables.
        if (isTyped && PsqlCommands.listsTables(command) && !transactionMark().equals("!")) {
            executeTranslated(TableDescription.LIST, callback);
        } else if (mode != null) {
            setExpanded(mode);
            callback.setToSuccess();
        } else if (table == null) {
            executeTranslated(PsqlCommands.translate(command), callback);
        } else if (liveConnection(this::error) != null) {
            session().describe(table, callback);
        } else {
            callback.setToFailure();
        }
    }

    private void executeTranslated(String command, DispatchCallback callback) {
        hasSetZone |= SETS_ZONE.matcher(command).find();
        if (forScripts || currentConnection() == null || InteractiveSession.isLocal(command)) {
            executeUnguarded(command, callback);
        } else if (liveConnection(this::error) != null) {
            session().execute(command, callback);
        } else {
            callback.setToFailure();
        }
    }

    /** Executes one statement or shell command, without the checks of an {@link InteractiveSession}. */
    void executeUnguarded(String command, DispatchCallback callback) {
        if (CopyCommand.matches(command) && currentConnection() != null) {
            copy(command, callback);
        } else if (command.startsWith("\\")) {
            error("unsupported psql command: " + command + "; use psql, or enter !help for the commands of this shell");
            callback.setToFailure();
        } else {
            executeDirectly(command, callback);
        }
    }

    private void reportChange(long rows) {
        transaction.changed(rows);
        super.info(
                (running == null || running.command.script().isEmpty() ? "" : "line " + running.command.line() + ": ")
                        + rows
                        + (rows == 1 ? " row affected" : " rows affected"));
    }

    private void copy(String command, DispatchCallback callback) {
        callback.setToFailure();
        try {
            CopyCommand copy = CopyCommand.parse(command);
            long rows = copy.run(currentConnection(), new OutputStream() {
                @Override
                public void write(int b) {
                    write(new byte[]{(byte) b}, 0, 1);
                }

                /** Escapes the data for a terminal. Each call has whole rows. */
                @Override
                public void write(byte[] data, int offset, int length) {
                    if (outputIsTerminal) {
                        output(new String(data, offset, length, StandardCharsets.UTF_8), false, standardOutput());
                    } else {
                        standardOutput().write(data, offset, length);
                    }
                }
            });
            standardOutput().flush();
            if (!forScripts) {
                info("COPY " + rows);
            } else if (copy.isFrom()) {
                reportChange(rows);
            }
            callback.setToSuccess();
        } catch (SQLException e) {
            error(e);
        } catch (NoSuchFileException e) {
            error("cannot copy: " + e.getFile() + " does not exist");
        } catch (IOException | InvalidPathException | ScriptException e) {
            error("cannot copy: " + e.getMessage());
        }
    }

    /** Returns the session of the current connection, or null without one. */
    InteractiveSession session() {
        Connection current = currentConnection();
        return current == null ? null : sessions.computeIfAbsent(current, _ -> new InteractiveSession(this, current));
    }

    /** Returns the prompt's mark for the transaction. Since the prompt calls it, a session is known before it can expire. */
    String transactionMark() {
        shownSession = session();
        return shownSession == null ? "" : shownSession.transactionMark();
    }

    /** Returns the current connection, or a new one if the server has closed a session without state. Otherwise returns null. */
    private Connection liveConnection(Consumer<String> messages) {
        InteractiveSession session = session();
        if (session == null || !session.isClosed()) {
            return currentConnection();
        }
        if (session.stateAtRisk() != null) {
            messages.accept("not executed: the server has closed the session, and discarded " + session.stateAtRisk()
                    + "; enter !reconnect to start a new session");
            return null;
        }
        try {
            sessions.remove(currentConnection());
            Connection connection = reconnect();
            session();
            messages.accept("the server had closed the session; reconnected");
            return connection;
        } catch (SQLException e) {
            messages.accept("cannot reconnect: " + e.getMessage() + "; enter !reconnect to try again");
            return null;
        }
    }

    /** Escapes everything but the rows that a program reads from a pipe or a file, which must stay exact. */
    @Override
    public void output(String text, boolean newline, PrintStream stream) {
        boolean exact = !outputIsTerminal && EXACT_FORMATS.contains(getOpts().getOutputFormat());
        super.output(exact ? text : ControlCharacters.escapeKeepingLines(text), newline, stream);
        checkOutput(stream);
    }

    /** Prints messages without colors, because the error stream passes no escape sequence. */
    @Override
    public void output(AttributedString text, boolean newline, PrintStream stream) {
        if (isErrorStream(stream)) {
            output(text.toString(), newline, stream);
        } else {
            super.output(text, newline, stream);
            checkOutput(stream);
        }
    }

    @Override
    protected void flushResult(PrintStream output) {
        checkOutput(output);
    }

    /** Ends a result that nobody can receive any more. The owner of the stream reports that, because a reader such as head closes it on purpose. */
    private void checkOutput(PrintStream stream) {
        if (forScripts && !isErrorStream(stream) && stream.checkError()) {
            hasLostOutput = true;
            abandonResult();
        }
    }

    @Override
    public LineReader getConsoleReader(InputStream in, History history) throws IOException {
        LineReader reader = super.getConsoleReader(in, history);
        LineReaderImpl editor = (LineReaderImpl) reader;
        editor.setParser(new StatementParser(this));
        if (!forScripts) {
            // Tab must not replace a name by a similar one.
            editor.setVariable(LineReader.ERRORS, 0);
            editor.setCompleter(new NameCompleter(editor.getCompleter(),
                    () -> liveConnection(message -> reader.printAbove(ControlCharacters.escape(message)))));
        }
        reader.getWidgets().put(LineReader.ACCEPT_LINE, () -> {
            String input = reader.getBuffer().toString();
            if (isFarewell(input) || HELP.matcher(input).matches()) {
                reader.getBuffer().clear();
                reader.getBuffer().write(isFarewell(input) ? QUIT : "!help");
            }
            reader.setVariable(LineReader.DISABLE_HISTORY, SECRET.matcher(input).find());
            reader.callWidget("." + LineReader.ACCEPT_LINE);
            return true;
        });
        return reader;
    }

    /** Whether {@code text} is what ends the shells of other databases; it is no SQL. */
    private static boolean isFarewell(String text) {
        return FAREWELL.matcher(text).matches();
    }

    /**
     * Executes the commands of a script. One that fails is the last, unless the setting {@code force} is on.
     *
     * @return whether none failed
     */
    boolean run(List<Command> commands) {
        boolean fine = true;
        for (Iterator<Command> remaining = commands.iterator(); remaining.hasNext();) {
            Command command = remaining.next();
            if (isExit()) {
                break;
            }
            if (typed.isCanceled() || hasLostOutput) {
                return error((hasLostOutput ? "cannot write the output" : "cancelled")
                        + ", so the rest of the script was not executed");
            }
            Run run = new Run(command);
            Run outer = running;
            running = run;
            try {
                runCommand(isFarewell(command.text()) ? QUIT : command.text(), run);
            } finally {
                running = outer;
            }
            if (run.isSuccess()) {
                transaction.succeeded(command.text());
            } else {
                fine = false;
                if (!getOpts().getForce()) {
                    if (!command.script().isEmpty()) {
                        error(command.script() + ", line " + command.line()
                                + ": the statement failed, and the rest of the script was not executed");
                    } else if (remaining.hasNext()) {
                        error("the statement failed, and the later statements were not executed");
                    }
                    break;
                }
            }
        }
        return fine;
    }

    private void runCommand(String command, Run run) {
        // sqlline's runCommands would add a message about its setting "force" to each error.
        info(new AttributedString(command));
        try {
            execute(command, run);
        } catch (RuntimeException e) {
            handleException(e);
            run.setToFailure();
        }
    }

    /** Says what closing the connection rolls back. */
    void warnOfOpenTransaction() {
        if (forScripts && transaction.hasChanges()) {
            error("the script ended without COMMIT; its open transaction was rolled back");
        } else if (shownSession != null && !shownSession.transactionMark().isEmpty()) {
            error("the shell ended without COMMIT; its open transaction was rolled back");
        }
    }

    /** Commands as they run, numbered. */
    @Override
    public void info(AttributedString message) {
        if (!forScripts) {
            super.info(message);
        }
    }

    /** sqlline calls it when a statement was executed, before it closes it. */
    @Override
    public void info(String message) {
        if (!forScripts) {
            super.info(message);
        } else if (running != null && running.statement != null && OpenTransaction.isChange(running.command.text())) {
            try {
                long rows = running.statement.getLargeUpdateCount();
                if (rows < 0) { // RETURNING: the result has them
                    transaction.changed(1);
                    return;
                }
                reportChange(rows);
            } catch (SQLException e) {
                handleException(e);
            }
        }
    }
}
