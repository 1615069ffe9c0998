package io.nokv.sqlline;

import io.nokv.sqlline.Script.Command;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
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

    private final boolean forScripts;
    private final boolean outputIsTerminal;
    private final OpenTransaction transaction = new OpenTransaction();
    /** Null while a person types. */
    private Run running;
    private Shell.ResultSink sink;

    /** A command, and the statement that sqlline executes for it. */
    private static final class Run extends DispatchCallback {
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
    protected ResultSet beforePrinting(ResultSet rows) {
        return switch (getOpts().getOutputFormat()) {
            case "table", "vertical", "ansiconsole" -> MappedText.of(rows, ControlCharacters::escape);
            case NokvApplication.SAFE_CSV, NokvApplication.SAFE_TSV -> MappedText.of(rows, SpreadsheetCells::asText);
            case "json" -> MappedText.forJson(rows);
            default -> rows;
        };
    }

    /** Escapes everything but the rows that a program reads from a pipe or a file, which must stay exact. */
    @Override
    public void output(String text, boolean newline, PrintStream stream) {
        boolean exact = !outputIsTerminal && EXACT_FORMATS.contains(getOpts().getOutputFormat());
        super.output(exact ? text : ControlCharacters.escapeKeepingLines(text), newline, stream);
    }

    /** Prints messages without colors, because the error stream passes no escape sequence. */
    @Override
    public void output(AttributedString text, boolean newline, PrintStream stream) {
        if (isErrorStream(stream)) {
            output(text.toString(), newline, stream);
        } else {
            super.output(text, newline, stream);
        }
    }

    @Override
    public LineReader getConsoleReader(InputStream in, History history) throws IOException {
        LineReader reader = super.getConsoleReader(in, history);
        ((LineReaderImpl) reader).setParser(new StatementParser(this));
        reader.getWidgets().put(LineReader.ACCEPT_LINE, () -> {
            if (isFarewell(reader.getBuffer().toString())) {
                reader.getBuffer().clear();
                reader.getBuffer().write(QUIT);
            }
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
        for (Command command : commands) {
            if (isExit()) {
                break;
            }
            Run run = new Run(command);
            Run outer = running;
            running = run;
            try {
                runWithNulls(isFarewell(command.text()) ? QUIT : command.text(), run);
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
                    }
                    break;
                }
            }
        }
        return fine;
    }

    /** In csv and tsv, NULL is an empty field: the word null is for people, unless the user has chosen a word. */
    private void runWithNulls(String command, Run run) {
        String format = getOpts().getOutputFormat();
        boolean empty = getOpts().isDefault(BuiltInProperty.NULL_VALUE)
                && (format.endsWith("csv") || format.endsWith("tsv"));
        if (empty) {
            getOpts().set(BuiltInProperty.NULL_VALUE, "");
        }
        runCommands(List.of(command), run);
        if (empty && getOpts().get(BuiltInProperty.NULL_VALUE).isEmpty()) {
            getOpts().set(BuiltInProperty.NULL_VALUE, BuiltInProperty.NULL_VALUE.defaultValue());
        }
    }

    /** Says what closing the connection rolls back. */
    void warnOfOpenTransaction() {
        if (transaction.hasChanges()) {
            error("the script ended without COMMIT; its open transaction was rolled back");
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
                transaction.changed(rows);
                super.info((running.command.script().isEmpty() ? "" : "line " + running.command.line() + ": ") + rows
                        + (rows == 1 ? " row affected" : " rows affected"));
            } catch (SQLException e) {
                handleException(e);
            }
        }
    }
}
