package io.nokv.sqlline;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sqlline.Application;
import sqlline.BuiltInProperty;
import sqlline.CommandHandler;
import sqlline.DispatchCallback;
import sqlline.ExtensibleSqlLine;
import sqlline.OutputFormat;
import sqlline.PromptHandler;
import sqlline.SqlLine;
import sqlline.SqlLineOpts;

/** What we change about sqlline. Made by sqlline from its class name, so it and its constructor are public. */
public final class NokvApplication extends Application {
    /** A table as wide as its rows: cut off at a width, columns and the ends of values would be gone without a word. */
    static final int NO_MAX_WIDTH = 1 << 20;

    /** CSV and TSV for spreadsheets: no value becomes a formula. */
    static final String SAFE_CSV = "safe-csv";
    static final String SAFE_TSV = "safe-tsv";

    /** Makes {@code line} ours, before it loads its user's settings. */
    static void install(SqlLine line) {
        line.getOpts().set(BuiltInProperty.SILENT, true);
        line.runCommands(List.of("!appconfig " + NokvApplication.class.getName()), new DispatchCallback());
    }

    /**
     * Makes {@code line} ours for commands from elsewhere, without its user's settings. sqlline believes itself to be
     * starting, and prints stack traces, until its loop has run; so it runs over an empty input.
     */
    static void installForScripts(NokvSqlLine line) throws IOException {
        install(line);
        line.begin(new String[]{"--silent=true"}, InputStream.nullInputStream(), false);
        line.setExit(false);
        SqlLineOpts opts = new NokvApplication().getOpts(line);
        opts.set(BuiltInProperty.HEADER_INTERVAL, -1);
        line.setOpts(opts);
    }

    @Override
    public String getInfoMessage() {
        return "NoKV SQL shell. Type !help for commands, !tables for tables, or exit to quit.";
    }

    @Override
    public Collection<String> getConnectionUrlExamples() {
        return List.of("jdbc:nokv://localhost:8765/default", "jdbc:nokv:file:./nokv-data;mount=default",
                "jdbc:nokv:mem:test");
    }

    @Override
    public String getDefaultInteractiveMode() {
        return "notAskCredentials";
    }

    @Override
    public SqlLineOpts getOpts(SqlLine line) {
        SqlLineOpts opts = super.getOpts(line);
        opts.set(BuiltInProperty.CONNECT_INTERACTION_MODE, "notAskCredentials");
        opts.set(BuiltInProperty.CSV_QUOTE_CHARACTER, '"');
        opts.set(BuiltInProperty.MAX_WIDTH, NO_MAX_WIDTH);
        // A completed name has its own closing quote.
        opts.set(BuiltInProperty.AUTO_PAIRING, false);
        opts.set(BuiltInProperty.ISOLATION, "TRANSACTION_READ_COMMITTED");
        return opts;
    }

    @Override
    public Collection<CommandHandler> getCommandHandlers(SqlLine line) {
        List<CommandHandler> handlers = new ArrayList<>(super.getCommandHandlers(line));
        if (line instanceof NokvSqlLine ours) {
            handlers.replaceAll(h -> h.getName().equals("run") ? new RunCommand(ours) : h);
            handlers.add(new SystemColumnsCommand(ours));
        }
        return handlers;
    }

    @Override
    public Map<String, OutputFormat> getOutputFormats(SqlLine line) {
        Map<String, OutputFormat> formats = new HashMap<>(super.getOutputFormats(line));
        formats.put(SAFE_CSV, ExtensibleSqlLine.separatedValues(line, ","));
        formats.put(SAFE_TSV, ExtensibleSqlLine.separatedValues(line, "\t"));
        return formats;
    }

    @Override
    public PromptHandler getPromptHandler(SqlLine line) {
        return new MountPrompt(line);
    }
}
