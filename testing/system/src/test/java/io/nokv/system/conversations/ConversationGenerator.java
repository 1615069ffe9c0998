package io.nokv.system.conversations;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.system.conversations.StatementGenerator.Sql;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The generator of one connection's messages. It reuses a few names, so that statements and portals meet later errors and savepoints. */
final class ConversationGenerator {
    /** The name of the statement and portal that no random message refers to. */
    private static final String PRIVATE = "private";

    private final Random random;
    private final long root;
    private final StatementGenerator sql;
    /** The values for the text that was last sent under each name. */
    private final Map<String, List<String>> values = new HashMap<>();
    /** The statements and portals that may be a FETCH. A name is never removed, because the Parse or Bind that replaces it can fail. */
    private final Set<String> fetchStatements = new HashSet<>();
    private final Set<String> fetchPortals = new HashSet<>();
    private boolean afterSimpleQuery;
    private boolean parsedReturning;
    private String lastPortal = "";

    ConversationGenerator(Random random, long root) {
        this.random = random;
        this.root = root;
        this.sql = new StatementGenerator(random, root);
    }

    /** Returns settings for the startup message, as names and values in turn. */
    List<String> startupSettings() {
        return switch (random.nextInt(6)) {
            case 0 -> List.of("TimeZone", sql.pick("GMT-08:00", "GMT+05:30", "Europe/Berlin"), "DateStyle", "ISO");
            case 1 -> List.of("application_name", "direct", "options", "-c application_name=option --lock-timeout=1h");
            case 2 -> List.of("options", "-c default_transaction_read_only=" + sql.pick("on", "off", "off"));
            default -> List.of();
        };
    }

    /** Returns the next messages. The last one makes the server send its responses. */
    List<Message> next(char status, boolean skipping) {
        List<Message> messages = new ArrayList<>();
        if (skipping && !sql.oneIn(3)) {
            return new ArrayList<>(List.of(Message.SYNC));
        }
        if (afterSimpleQuery && status == 'E') {
            // A simple query that fails in a block leaves PostgreSQL's internal unnamed portal behind. Executing it can crash PostgreSQL 17.6.
            messages.addAll(List.of(Message.close('P', ""), Message.FLUSH));
        }
        afterSimpleQuery = false;
        if (status == 'E' && sql.oneIn(3)) {
            afterSimpleQuery = true;
            messages.add(Message.query(sql.recovery()));
            return messages;
        }
        if (sql.oneIn(2)) {
            simple(status, messages);
            return messages;
        }
        do {
            extended(status, messages);
        } while (sql.oneIn(2));
        if (sql.oneIn(12)) {
            simple(status, messages);
        } else {
            messages.add(sql.oneIn(4) ? Message.FLUSH : Message.SYNC);
        }
        return messages;
    }

    private void simple(char status, List<Message> messages) {
        afterSimpleQuery = true;
        values.remove("");
        if (status == 'I' && sql.oneIn(4)) {
            messages.add(Message.query(sql.opening()));
            return;
        }
        List<String> statements = new ArrayList<>();
        do {
            statements.add(sql.oneIn(15) ? sql.settingQuery() : sql.oneIn(30) ? "" : sql.statement(status));
        } while (sql.oneIn(3));
        List<Message> rows = new ArrayList<>();
        if (sql.oneIn(15)) {
            statements.add(random.nextInt(statements.size() + 1), copyFrom(rows));
        }
        String end = sql.oneIn(60)
                ? sql.pick("; /* a /* b", "; SELECT 'open", "; SELECT $$open")
                : sql.pick("", ";");
        messages.add(Message.query(String.join(";", statements) + end));
        messages.addAll(rows);
    }

    private void extended(char status, List<Message> messages) {
        String statement = sql.pick("", "", "s1", "s2", "s3");
        String portal = sql.pick("", "", "p1", "p2");
        if (!values.containsKey(statement) && !sql.oneIn(10)) {
            parse(statement, status, messages);
        }
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4 -> {
                parse(statement, status, messages);
                run(statement, portal, messages);
            }
            case 5 -> parse(statement, status, messages);
            case 6, 7, 8, 9 -> run(statement, portal, messages);
            case 10, 11 -> bind(statement, portal, messages);
            case 12, 13, 14 -> {
                if (status != 'I' || sql.oneIn(4)) {
                    execute(sql.oneIn(8) ? "c1" : sql.oneIn(4) ? portal : lastPortal, messages);
                }
            }
            case 15 -> describeLater(statement, messages);
            case 16 -> messages.add(sql.oneIn(3) ? Message.close('S', statement) : Message.close('P', portal));
            case 17 -> messages.add(sql.oneIn(2) ? Message.FLUSH : Message.SYNC);
            case 18 -> {
                // A portal that stays open, or whose first Execute comes after other statements.
                messages.addAll(List.of(Message.parse("", sql.allRows()), Message.close('P', portal)));
                values.put("", List.of());
                bind("", portal, messages);
                if (sql.oneIn(2)) {
                    messages.add(Message.execute(portal, 1));
                }
            }
            default -> runPrivately(messages);
        }
    }

    /** Skips a FETCH, whose cursor may have been closed since it was parsed or bound. Describing it then crashes PostgreSQL 17.6. */
    private void describeLater(String statement, List<Message> messages) {
        if (sql.oneIn(2)) {
            if (!fetchStatements.contains(statement)) {
                messages.add(Message.describe('S', statement));
            }
        } else if (!fetchPortals.contains(lastPortal)) {
            messages.add(Message.describe('P', lastPortal));
        }
    }

    private void parse(String name, char status, List<Message> messages) {
        Sql statement = sql.prepared(status);
        if (!name.isEmpty() && !sql.oneIn(10)) {
            messages.add(Message.close('S', name));
        }
        messages.add(Message.parse(name, statement.text()));
        values.put(name, statement.values());
        if (statement.text().toUpperCase(Locale.ROOT).contains("FETCH")) {
            fetchStatements.add(name);
        }
        parsedReturning |= statement.text().contains("RETURNING");
        if (sql.oneIn(5)) {
            messages.add(Message.describe('S', name));
        }
    }

    private void bind(String statement, String portal, List<Message> messages) {
        if (!portal.isEmpty() && !sql.oneIn(6)) {
            messages.add(Message.close('P', portal));
        }
        lastPortal = portal;
        if (fetchStatements.contains(statement)) {
            fetchPortals.add(portal);
        }
        // If the last Parse of this name failed, the values may not fit the statement.
        List<String> bound = values.getOrDefault(statement, List.of());
        messages.add(Message.bind(portal, statement, bound, sql.oneIn(8)));
    }

    private void run(String statement, String portal, List<Message> messages) {
        bind(statement, portal, messages);
        if (sql.oneIn(3)) {
            messages.add(Message.describe('P', portal));
        }
        execute(portal, messages);
    }

    private void execute(String portal, List<Message> messages) {
        int maxRows = sql.oneIn(3) ? random.nextInt(-1, 4) : 0;
        messages.add(Message.execute(portal, maxRows));
        if (maxRows > 0 && parsedReturning) {
            // PostgreSQL hides the changes of a suspended RETURNING from its own transaction until another statement completes.
            runPrivately(new Sql("SHOW DateStyle"), messages);
        }
    }

    /** Runs a statement that must not be bound or executed again: COPY FROM, a query of settings, or one with an invalid parameter. */
    private void runPrivately(List<Message> messages) {
        List<Message> rows = new ArrayList<>();
        Sql statement = switch (random.nextInt(3)) {
            case 0 -> new Sql(copyFrom(rows));
            case 1 -> new Sql(sql.settingQuery());
            default -> new Sql("SELECT name FROM entries WHERE size = $1", List.of("much"));
        };
        runPrivately(statement, messages);
        messages.addAll(rows);
    }

    private static void runPrivately(Sql statement, List<Message> messages) {
        messages.addAll(List.of(Message.close('S', PRIVATE), Message.close('P', PRIVATE),
                Message.parse(PRIVATE, statement.text()), Message.bind(PRIVATE, PRIVATE, statement.values(), false),
                Message.execute(PRIVATE, 0)));
    }

    /** Returns a COPY FROM statement, and adds the messages with its rows. */
    private String copyFrom(List<Message> rows) {
        String name = sql.name();
        String options = sql.pick("", " (FORMAT csv, HEADER match)", " (FORMAT binary)");
        byte[] data;
        if (options.contains("binary")) {
            ByteBuffer tuple = ByteBuffer.allocate(64).put("PGCOPY\n\377\r\n\0".getBytes(ISO_8859_1)).putLong(0)
                    .putShort((short) 3).putInt(8).putLong(root).putInt(1).put(name.getBytes(UTF_8)).putInt(8)
                    .putLong(9);
            // With the trailer, without it, or cut off inside the row.
            data = Arrays.copyOf(tuple.putShort((short) -1).array(), tuple.position() - 2 * random.nextInt(3));
        } else if (options.contains("csv")) {
            data = (sql.pick("parent,name,size", "parent,name,size", "parent,size,name", "parent,name") + "\n" + root
                    + ","
                    + name + ",8\n").getBytes(UTF_8);
        } else {
            data = (root + "\t" + name + sql.pick("\t6\n", "\t6\n", "\t6", "\n", "\tmuch\n")).getBytes(UTF_8);
        }
        int cut = random.nextInt(data.length);
        rows.add(Message.copyData(Arrays.copyOf(data, cut)));
        rows.add(Message.copyData(Arrays.copyOfRange(data, cut, data.length)));
        rows.add(Message.COPY_DONE);
        if (sql.oneIn(8)) {
            rows.clear();
            rows.add(Message.COPY_FAIL);
        }
        return sql.decorated("COPY entries (parent, name, size) FROM STDIN" + options);
    }
}
