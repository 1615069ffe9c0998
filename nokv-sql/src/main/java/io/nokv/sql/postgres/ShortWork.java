package io.nokv.sql.postgres;

import io.nokv.sql.api.PreparedSql;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** The hints by which a session keeps the statements of short transactions off the threads for long work. Used by one thread at a time. */
final class ShortWork {
    private static final int MAX_SHAPES = 16;
    private static final int MAX_TEXT_LENGTH = 256;
    private static final int MAX_STATEMENTS = 64;
    private static final Set<String> BOUNDARIES = Set.of("BEGIN", "BEGIN;", "COMMIT", "COMMIT;", "END", "END;");

    /** The simple queries, without their digits, that have had a brief shared plan. */
    private final Set<String> shapes = new HashSet<>();

    /** The statements of the open transaction; the limit once one was not brief. */
    private int statements;

    private static String shapeOf(String text) {
        StringBuilder shape = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < '0' || c > '9') {
                shape.append(c);
            }
        }
        return shape.toString();
    }

    /** Returns whether a simple query probably needs no planning, and is brief. */
    boolean isKnown(String text) {
        return text.length() <= MAX_TEXT_LENGTH && (shapes.contains(shapeOf(text))
                || BOUNDARIES.contains(text.toUpperCase(Locale.ROOT)));
    }

    /** Records the plan of a simple query that has one statement. */
    void planned(String text, PreparedSql plan) {
        if (text.length() > MAX_TEXT_LENGTH) {
            return;
        }
        if (!plan.sharesPlan() || !plan.isBrief()) {
            shapes.remove(shapeOf(text));
            return;
        }
        if (shapes.size() == MAX_SHAPES) {
            shapes.clear();
        }
        shapes.add(shapeOf(text));
    }

    void executes(boolean isBrief) {
        statements = isBrief ? Math.min(MAX_STATEMENTS, statements + 1) : MAX_STATEMENTS;
    }

    void transactionEnded() {
        statements = 0;
    }

    /** Returns whether the open transaction may be so large that moving it to a new version, or committing it, takes long. */
    boolean isTransactionLarge() {
        return statements == MAX_STATEMENTS;
    }
}
