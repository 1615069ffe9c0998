package io.nokv.system.conversations;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * The generator of statements that NoKV and PostgreSQL both support. A query that fails at run time fails at its first row, because the two
 * servers buffer rows at different places.
 */
final class StatementGenerator {
    /** A statement and values for its parameters. */
    record Sql(String text, List<String> values) {
        Sql(String text) {
            this(text, List.of());
        }
    }

    private static final String[] ZONES = {"'UTC'", "'europe/berlin'", "'America/New_York'", "'ASIA/KOLKATA'",
            "'GMT-08:00'", "'UTC+3'", "'utc-3'", "'+05:30'", "'-05:30'", "'<+03>-03'", "5.5", "-8", "'+3'", "0",
            "'-0.5'", "'Etc/GMT+5'", "'GMT'", "'EST'", "'GMT+0'", "\"Asia/Tokyo\"", "'Mars/Olympus'", "'PSX'", "''",
            "'PST8PDT'", "'abc2:30'", "DEFAULT"};
    private static final String[] SETTINGS = {"application_name", "TimeZone", "statement_timeout", "DateStyle",
            "default_transaction_read_only", "transaction_read_only", "transaction_deferrable", "extra_float_digits",
            "client_min_messages", "default_transaction_isolation", "lock_timeout", "search_path"};

    private final Random random;
    private final long root;

    /** Creates a generator whose rows are all in the directory {@code root}. */
    StatementGenerator(Random random, long root) {
        this.random = random;
        this.root = root;
    }

    String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    String name() {
        return pick("a", "b", "c", "d", "e");
    }

    String allRows() {
        return "SELECT name, size FROM entries WHERE parent = " + root + " ORDER BY name";
    }

    /** Returns a statement without parameters, biased by the transaction status so that blocks both last and end. */
    String statement(char status) {
        if (status == 'E' && oneIn(2)) {
            return recovery();
        }
        if (status == 'I' && oneIn(4)) {
            return decorated(begin());
        }
        int choice = random.nextInt(100);
        String text = choice < 20
                ? change()
                : choice < 30
                        ? query()
                        : choice < 33 ? error() : choice < 60 ? control(status) : choice < 80 ? setting() : other();
        // Each new text of a query or change must be planned, which dominates the run time.
        return choice < 33 && !oneIn(6) ? text : decorated(text);
    }

    /** Returns a statement that may end a failure. */
    String recovery() {
        return decorated(oneIn(3) ? end() : rollbackTo());
    }

    /** Returns a script that opens a block with a cursor and savepoints for later statements to use. */
    String opening() {
        return begin() + pick("", ";" + declare("c1")) + "; SAVEPOINT a" + pick("", ";" + change(), ";" + declare("c2"))
                + pick("", "; SAVEPOINT b");
    }

    private String declare(String cursor) {
        return "DECLARE " + cursor + pick("", "", " BINARY") + " NO SCROLL CURSOR "
                + pick("", "", "WITHOUT HOLD ", "WITH HOLD ")
                + "FOR " + allRows();
    }

    /** Returns a statement for Parse. */
    Sql prepared(char status) {
        String where = " WHERE parent = " + root + " AND name = $1";
        return switch (random.nextInt(16)) {
            case 0 -> new Sql("SELECT size FROM entries" + where, List.of(name()));
            case 1 -> new Sql("DELETE FROM entries" + where, List.of(name()));
            case 2 ->
                new Sql("INSERT INTO entries (parent, name, size) VALUES (" + root + ", $1, $2)", List.of(name(), "7"));
            case 3 -> new Sql("UPDATE entries SET size = size + $2" + where + " RETURNING size", List.of(name(), "3"));
            case 4 -> new Sql("SELECT CAST($1 AS TIMESTAMPTZ) AS t",
                    List.of(pick("2026-01-15 12:00:00", "2026-07-15 12:00:00")));
            case 5, 6 -> new Sql(allRows());
            case 7 -> new Sql(
                    oneIn(4) ? pick("", ";", " /* nothing */ ", "-- nothing", "SELECT 1 AS a; SELECT 2 AS a") : end());
            default -> new Sql(statement(status) + pick("", "", ";", " ; ; -- done"));
        };
    }

    /** Returns a query whose result depends on the moment at which its expressions are evaluated. */
    String settingQuery() {
        String name = pick(SETTINGS);
        return oneIn(4)
                ? "SELECT setting AS v FROM pg_settings WHERE name = '" + pick("application_name", "TimeZone") + "'"
                : "SELECT current_setting('" + name + "') AS v";
    }

    private String change() {
        String where = " WHERE parent = " + root + " AND name = '" + name() + "'";
        String insert = "INSERT INTO entries (parent, name, size) VALUES (" + root + ", '" + name() + "', 1)";
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> insert;
            case 3 -> "INSERT INTO entries (parent, name, size) VALUES (" + root + ", 'd', 4), (" + root
                    + ", 'e', 5) RETURNING name";
            case 4, 5 -> "DELETE FROM entries" + where + pick("", " RETURNING size");
            case 6 -> "DELETE FROM entries WHERE parent = " + root + " AND name > 'b'";
            case 7 -> "COPY (DELETE FROM entries" + where + " RETURNING name) TO STDOUT";
            default -> "UPDATE entries SET size = size + 1" + pick(where, " WHERE parent = " + root);
        };
    }

    private String query() {
        return switch (random.nextInt(8)) {
            case 0 -> "SELECT " + pick("'a;b'", "$$;--$$", "$x$ $$ /* $x$", "E'it\\'s;\\\\'", "'/*'", "'\\'", "'--'''",
                    "E'\\x41\\101\\u00e9\\n'", "e'a'\n'\\';'") + " AS \"a;\"\"b\"";
            case 1 -> "SELECT TIMESTAMPTZ '2026-07-01 12:00:00+00' AS t";
            case 2 -> "SELECT size FROM entries WHERE parent = " + root + " AND name = '" + name() + "'";
            case 3 -> "COPY (" + allRows() + ") TO STDOUT" + pick("", " (FORMAT binary)", " (FORMAT binary)",
                    " (FORMAT csv, HEADER)", " (HEADER match)", " (HEADER maybe)");
            default -> allRows();
        };
    }

    private String error() {
        return pick("SELECT nickname FROM entries", "SELECT name FROM nowhere", "SELEC 1", "SELECT 1 +",
                "SELECT size / (size - size) AS q FROM entries WHERE parent = " + root, "BEGIN 'now'", "COMMIT 1",
                "ROLLBACK TO", "SAVEPOINT", "SET application_name", "RELEASE 'a'", "DISCARD", "BEGIN READ");
    }

    private String control(char status) {
        int choice = random.nextInt(status == 'I' && !oneIn(4) ? 4 : 14);
        return switch (choice) {
            case 0 -> begin();
            case 1, 2 -> end();
            case 3 -> "SET TRANSACTION " + modes();
            case 4, 5 -> "RELEASE " + pick("", "SAVEPOINT ") + savepoint();
            case 6, 7, 8 -> rollbackTo();
            default -> "SAVEPOINT " + savepoint();
        };
    }

    private String begin() {
        return pick("BEGIN", "BEGIN WORK", "BEGIN TRANSACTION", "START TRANSACTION") + (oneIn(4) ? " " + modes() : "");
    }

    private String modes() {
        List<String> modes = new ArrayList<>();
        do {
            modes.add(pick("READ ONLY", "READ ONLY", "READ WRITE", "READ WRITE", "ISOLATION LEVEL REPEATABLE READ",
                    "DEFERRABLE", "NOT DEFERRABLE"));
        } while (oneIn(3));
        return String.join(pick(" ", ", "), modes);
    }

    private String end() {
        return pick("COMMIT", "COMMIT", "END", "ROLLBACK", "ABORT") + pick("", "", " WORK", " TRANSACTION")
                + pick("", "", "", " AND CHAIN", " AND NO CHAIN");
    }

    private String rollbackTo() {
        return "ROLLBACK " + pick("", "WORK ", "TRANSACTION ") + "TO " + pick("", "SAVEPOINT ") + savepoint();
    }

    private String savepoint() {
        return oneIn(8) ? pick("\"A\"", "\"x;\"\"y\"", "savepoint") : pick("a", "A", "\"a\"", "b");
    }

    private String setting() {
        String set = "SET " + pick("", "", "SESSION ", "LOCAL ", "LOCAL ");
        String to = pick(" = ", " TO ", "=");
        return switch (random.nextInt(16)) {
            case 0, 1 -> set + "application_name" + to + pick("'x'", "'a;b'", "'it''s -- /* */'", "Plain", "$$d$$",
                    "E'e\\'s'", "12", "''", "DEFAULT", "a, b");
            case 2, 3 -> set + pick("TIME ZONE ", "timezone" + to) + pick(ZONES);
            case 4 -> set + "TIME ZONE " + pick("LOCAL", "INTERVAL '+00:00' HOUR TO MINUTE",
                    "INTERVAL '-08:00' HOUR TO MINUTE", "INTERVAL '2' HOUR", "INTERVAL '5 hours 45 minutes'");
            case 5 -> set + pick("statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout") + to
                    + pick("0", "'10min'", "600000", "'1.5h'", "'601 s'", "-1", "'soon'", "'100d'", "DEFAULT");
            case 6 -> set + pick("default_transaction_read_only", "transaction_read_only") + to
                    + pick("on", "off", "'f'", "0", "FALSE", "no", "maybe", "DEFAULT");
            case 7 -> "SET SESSION CHARACTERISTICS AS TRANSACTION " + modes();
            case 8 -> set + pick("DateStyle" + to + pick("ISO, DMY", "'iso, ymd'", "ISO", "US", "'nonsense'"),
                    "extra_float_digits" + to + pick("2", "3", "4"),
                    "client_min_messages" + to + pick("error", "WARNING", "loud"),
                    "search_path" + to + pick("nokv", "nokv, public", "\"$user\", nokv"), "NAMES 'utf-8'",
                    "no_such_setting = 1",
                    "server_version = '1'", "default_transaction_isolation = 'Repeatable Read'");
            case 9 ->
                "RESET " + (oneIn(3) ? pick("ALL", "TIME ZONE", "no_such_setting", "server_version") : pick(SETTINGS));
            default -> "SHOW "
                    + (oneIn(6) ? pick("TIME ZONE", "TRANSACTION ISOLATION LEVEL", "no_such_setting") : pick(SETTINGS));
        };
    }

    private String other() {
        String cursor = pick("c1", "c1", "C1", "c2");
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> declare(cursor);
            case 3, 4, 5, 6, 7, 8, 9 ->
                pick("FETCH ", "FETCH ", "MOVE ") + pick("", "NEXT FROM ", "2 IN ", "ALL ", "FORWARD 1 ", "0 ")
                        + cursor;
            case 10, 11 -> "CLOSE " + pick(cursor, cursor, "ALL");
            case 12 -> "DEALLOCATE " + pick("", "PREPARE ") + pick("s1", "S2", "\"s3\"", "ALL");
            case 13 -> "DISCARD " + pick("ALL", "PLANS", "TEMP", "SEQUENCES");
            default -> "SAVEPOINT " + savepoint();
        };
    }

    /** Changes the case of the first word, and puts comments before, after and inside the statement. */
    String decorated(String text) {
        if (oneIn(2)) {
            return text;
        }
        int space = text.indexOf(' ');
        String first = space < 0 ? text : text.substring(0, space);
        return blank() + (oneIn(3) ? first.toLowerCase(Locale.ROOT) : first)
                + (space < 0 ? "" : (oneIn(2) ? " " : comment()) + text.substring(space + 1)) + blank();
    }

    private String blank() {
        return oneIn(2) ? comment() : pick("", "", " ", "\n", "\r", "\t", "\f");
    }

    private String comment() {
        String delete = "; DELETE FROM entries WHERE parent = " + root + ";";
        return pick("/* x */", "/**/", "/***/", "/*+ hint */", "/* it's \"$$ */", "/* a /* b */ " + delete + " -- */",
                "/*/ /*/ */ */", "-- x\n", "-- it's /*\r", "--" + delete + "\r\n");
    }
}
