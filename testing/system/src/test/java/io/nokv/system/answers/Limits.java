package io.nokv.system.answers;

import static io.nokv.system.answers.Tree.text;

/**
 * One function or operator over values at the limits of their types, which may fail: with nothing beside it, it does not
 * matter what is evaluated first.
 */
final class Limits {
    private final Dice dice;

    Limits(Dice dice) {
        this.dice = dice;
    }

    Tree statement() {
        return text("SELECT ", switch (dice.below(6)) {
            case 0 -> arithmetic("INTEGER", dice.pick(0L, 1L, -1L, 7L, 2147483647L, -2147483648L, 65536L),
                    dice.pick(0L, 1L, -1L, 3L, 2147483647L, -2147483648L, 65536L));
            case 1 -> arithmetic("BIGINT", dice.pick(0L, 1L, -1L, 7L, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 32),
                    dice.pick(0L, 1L, -1L, 3L, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 32));
            case 2 -> text("CAST(", word(), " AS ",
                    dice.pick("INTEGER", "BIGINT", "DATE", "TIMESTAMP", "BOOLEAN", "DECIMAL(5, 2)", "VARCHAR(2)"), ")");
            case 3 -> words();
            case 4 -> text("(", word(), dice.pick(" LIKE ", " NOT LIKE ", " ILIKE "), pattern(), " ESCAPE '",
                    dice.pick("!", "a"), "')");
            default -> dates();
        });
    }

    private Tree value(Object value, String type) {
        return text("CAST(", dice.oneIn(2) ? new Tree.Parameter(value) : "'" + value + "'", " AS ", type, ")");
    }

    private Tree arithmetic(String type, long a, long b) {
        Tree left = value(a, type);
        return switch (dice.below(7)) {
            case 0 -> text("- ", left);
            case 1 -> text("ABS(", left, ")");
            case 2 -> text("MOD(", left, ", ", value(b, type), ")");
            case 3 -> text("CAST(", value(a, "BIGINT"), " AS INTEGER)");
            default -> text(left, dice.pick(" + ", " - ", " * ", " / "), value(b, type));
        };
    }

    private Tree word() {
        return value(dice.pick("", " ", "a", "abc", "12", " 12 ", "+5", "-7", "1.5", "2.5", "-2.5", "999.995", "1e3",
                "99999999999", "99999999999999999999", "true", "t", "yes", "off", "2", "2026-02-28", "2026-02-29",
                "2024-02-29", "2026-13-01", "2026-01-01 24:00:00", "2026-01-01 10:61:00",
                "2026-01-01 10:20:30.5", "1700-01-01", "a%b", "a_b", "äöü", "日本"), "VARCHAR");
    }

    private Tree pattern() {
        StringBuilder pattern = new StringBuilder();
        for (int i = dice.below(6); i > 0; i--) {
            pattern.append(dice.pick("%", "_", "a", "b", "!", "1", "!%", "!_", "!!"));
        }
        return value(pattern.toString(), "VARCHAR");
    }

    private Tree words() {
        Object from = dice.below(9) - 4;
        return switch (dice.below(8)) {
            case 0 -> text("SUBSTRING(", word(), " FROM ", from, " FOR ", dice.below(7) - 1, ")");
            case 1 -> text(dice.pick("LEFT(", "RIGHT(", "REPEAT("), word(), ", ", from, ")");
            case 2 -> text("SPLIT_PART(", word(), ", ", dice.pick("'-'", "'0'", "'a'", "''"), ", ", from, ")");
            case 3 -> text("OVERLAY(", word(), " PLACING 'xy' FROM ", from, " FOR ", dice.below(4), ")");
            case 4 -> text("POSITION(", word(), " IN ", word(), ")");
            case 5 -> text(dice.pick("LENGTH(", "OCTET_LENGTH(", "REVERSE(", "INITCAP(", "UPPER("), word(), ")");
            case 6 -> text("REPLACE(", word(), ", ", word(), ", 'z')");
            default -> text(dice.pick("LTRIM(", "RTRIM(", "TRIM("), word(), ")");
        };
    }

    private Tree dates() {
        Object day = dice.pick("2024-02-29", "2026-01-31", "1969-12-31", "1700-01-01", "9999-12-31", "1900-03-01");
        Tree time = value(day + dice.pick(" 00:00:00", " 23:59:59", " 12:30:00"), "TIMESTAMP");
        return switch (dice.below(3)) {
            case 0 -> text(time, dice.pick(" + ", " - "), "INTERVAL '", dice.below(50), "' ",
                    dice.pick("YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND"));
            case 1 -> text("EXTRACT(", dice.pick("YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "QUARTER", "WEEK", "DOW",
                    "DOY", "ISOYEAR", "CENTURY", "DECADE", "MILLENNIUM"), " FROM ", time, ")");
            default -> text("CAST(", time, " AS ", dice.pick("DATE", "VARCHAR"), ")");
        };
    }
}
