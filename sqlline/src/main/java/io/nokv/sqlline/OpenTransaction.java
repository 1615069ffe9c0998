package io.nokv.sqlline;

import io.nokv.jdbc.lexer.SqlLexer;
import java.util.HashSet;
import java.util.Set;

/** Whether a script has changes that nobody committed, from its own words: JDBC does not tell. */
final class OpenTransaction {
    private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");

    private boolean block;
    private boolean manual;
    private long rows;

    /** @param command as {@link Script} cuts it */
    static boolean isChange(String command) {
        String first = SqlLexer.firstWord(command);
        if (!first.equals("WITH")) {
            return CHANGES.contains(first);
        }
        // The main statement follows the closing parenthesis of the last WITH query, and an item an opening one.
        SqlLexer lexer = new SqlLexer(command);
        for (boolean follows = false; lexer.nextSignificant() != SqlLexer.Kind.END; follows = lexer.is(')')
                || lexer.is('(')) {
            if (follows && CHANGES.contains(lexer.word())) {
                return true;
            }
        }
        return false;
    }

    void changed(long affected) {
        rows += block || manual ? affected : 0;
    }

    void succeeded(String command) {
        SqlLexer lexer = new SqlLexer(command);
        lexer.seek(command.startsWith("!") ? 1 : 0);
        lexer.nextSignificant();
        switch (lexer.word()) {
            case "BEGIN", "START" -> block = true;
            case "COMMIT", "END", "ROLLBACK", "ABORT" -> {
                Set<String> words = new HashSet<>();
                while (lexer.nextSignificant() != SqlLexer.Kind.END) {
                    words.add(lexer.word());
                }
                // ROLLBACK TO SAVEPOINT keeps the transaction, and may keep some of its changes.
                if (!words.contains("TO")) {
                    block = words.contains("CHAIN") && !words.contains("NO");
                    rows = 0;
                }
            }
            case "AUTOCOMMIT" -> {
                lexer.nextSignificant();
                if (lexer.word().equals("ON") || lexer.word().equals("OFF")) {
                    // Turning it on commits.
                    manual = lexer.word().equals("OFF");
                    rows = manual ? rows : 0;
                }
            }
            default -> {
            }
        }
    }

    boolean isInBlock() {
        return block;
    }

    boolean hasChanges() {
        return rows > 0;
    }
}
