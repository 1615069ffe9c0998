package io.nokv.system.expressions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The generator of statements that define, change and query a few permanent tables.
 *
 * <p>SQL leaves open in which order a statement changes its rows, and PostgreSQL checks a unique key after each row. The generator therefore writes
 * only statements whose success does not depend on that order.
 */
final class TableStatements implements RandomTablesTest.Generator {
    /** A constraint and its table, as statements spell them. */
    record Constraint(String table, String name) {}

    /**
     * A generated statement.
     *
     * @param hasOneError false if it may violate several constraints, of which either system may report any
     */
    record Generated(String sql, boolean isOrdered, boolean hasOneError) {}

    /** A type with a few values in ascending order. They are close to each other, or extreme, to test the encoding of keys. */
    private record Type(String sql, List<String> values) {
        Type(String sql, String... values) {
            this(sql, List.of(values));
        }
    }

    private static final Map<Character, Type> TYPES = Map.of(
            'i', new Type("integer", "-2147483647", "-256", "-1", "0", "1", "2", "3", "4", "255", "256", "2147483647"),
            'b',
            new Type("bigint", "-9223372036854775807", "-1", "0", "1", "2", "3", "4294967296", "9223372036854775807"),
            's', new Type("text", "''", "' '", "'B'", "'a'", "'a '", "'a%'", "'ab'", "'b'", "'é'", "'😀'"),
            'v', new Type("varchar(2)", "''", "'a'", "'aa'", "'ab'", "'b'", "'éé'"),
            'n', new Type("numeric(6, 2)", "-100", "-1.5", "-0.01", "0", "0.10", "1", "1.5", "10", "9999.99"),
            'f',
            new Type("double precision", "-1e30::float8", "-0.5::float8", "0::float8", "0.25::float8", "3::float8"),
            'y', new Type("boolean", "false", "true"),
            'd', new Type("date", "DATE '1969-12-31'", "DATE '1970-01-01'", "DATE '2026-02-02'", "DATE '2026-02-03'"),
            'w', new Type("timestamptz", "TIMESTAMPTZ '1969-12-31 23:59:59.999Z'", "TIMESTAMPTZ '1970-01-01 00:00:00Z'",
                    "TIMESTAMPTZ '2026-02-02 12:30:00Z'", "TIMESTAMPTZ '2026-02-02 12:30:00.001Z'"),
            'x', new Type("bytea", "'\\x'::bytea", "'\\x00'::bytea", "'\\x0000'::bytea", "'\\x0001'::bytea",
                    "'\\x61'::bytea", "'\\xff'::bytea"));
    /** Values that change when they are assigned to a column. Most become one of the type's own values. */
    private static final Map<Character, List<String>> CONVERTED = Map.of(
            'i', List.of("0.5", "1.4", "-0.5", "2.5::float8", "' 3 '", "4::bigint"),
            'b', List.of("1.5", "0.4::real", "'2'", "4294967295.5"),
            's', List.of("'a'::char(3)", "'ab'::char(3)", "' '::char(2)", "1.50", "true"),
            'v', List.of("'aa  '", "'ab '", "'a   '", "'a'::char(2)", "'b'::char(5)", "12"),
            'n', List.of("1.495", "1.504", "0.004", "-0.005", "0.1::float8", "'0.999'", "9999.994"),
            'f', List.of("3", "0.25", "0.1::real", "'-0.5'"),
            'y', List.of("'yes'", "'0'"),
            'd', List.of("TIMESTAMP '2026-02-02 23:59:59'", "TIMESTAMPTZ '1970-01-01 00:30:00+01'", "'2026-02-03'"),
            'w', List.of("DATE '1970-01-01'", "TIMESTAMP '2026-02-02 12:30:00'", "'2026-02-02 13:30:00+01'"),
            'x', List.of("'a'", "'\\000'"));
    private static final String LETTERS = "iiibbssvvnnnfydwx";

    private final Random random;
    /** The columns of each table that exists. */
    private Map<String, List<String>> tables = Map.of();
    private List<String> indexes = List.of();
    private List<Constraint> constraints = List.of();
    private final RandomNames names;
    private final List<String> tableNames;
    /** The key in {@link #TYPES} of each column. */
    private final Map<String, Character> letters = new HashMap<>();

    TableStatements(Random random, RandomNames names) {
        this.random = random;
        this.names = names;
        this.tableNames = List.of(names.next(), names.next(), names.next());
    }

    @Override
    public List<String> tableNames() {
        return tableNames;
    }

    @Override
    public void define(Map<String, List<String>> newTables, List<String> newIndexes, List<Constraint> newConstraints) {
        tables = newTables;
        indexes = newIndexes;
        constraints = newConstraints;
    }

    @Override
    public Generated next(boolean inBlock) {
        String table = pick(tableNames);
        if (!tables.containsKey(table)) {
            return oneIn(8) ? single("SELECT * FROM " + table) : create(table);
        }
        int choice = random.nextInt(100);
        return choice < 12 ? definition(table) : choice < 65 ? change(table) : query(table);
    }

    private static Generated single(String sql) {
        return new Generated(sql, false, true);
    }

    private static Generated multiple(String sql) {
        return new Generated(sql, false, false);
    }

    // ---- definitions ------------------------------------------------------------------------------------------

    private Generated create(String table) {
        if (oneIn(6) && !tables.isEmpty()) {
            // CREATE TABLE AS drops lengths and precisions, so the copy omits the columns that have them.
            String source = pick(tables.keySet().stream().sorted().toList());
            List<String> plain = tables.get(source).stream().filter(column -> !isOf(column, "vn")).toList();
            if (!plain.isEmpty()) {
                return single("CREATE TABLE " + table + " AS SELECT " + String.join(", ", plain) + " FROM " + source
                        + where(source));
            }
        }
        List<String> columns = IntStream.range(0, 2 + random.nextInt(4)).mapToObj(_ -> newColumn()).toList();
        List<String> elements = new ArrayList<>(columns.stream().map(this::declaration).toList());
        if (!oneIn(4)) {
            elements.add("PRIMARY KEY (" + String.join(", ", some(columns, 2)) + ")");
        }
        if (oneIn(3)) {
            elements.add(
                    "CONSTRAINT " + names.next() + " CHECK (" + check(pick(columns)) + " OR " + check(pick(columns))
                            + ")");
        }
        return single("CREATE TABLE " + table + " (" + String.join(", ", elements) + ")");
    }

    private String newColumn() {
        return newColumn(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }

    private String newColumn(char letter) {
        String column = names.next();
        letters.put(column, letter);
        return column;
    }

    private String declaration(String column) {
        // NoKV folds the column to lower case in the name that it generates for a check.
        String name = column.chars().anyMatch(Character::isUpperCase) ? " CONSTRAINT " + names.next() : "";
        return column + " " + type(column).sql + maybe(3, " DEFAULT " + assigned(column)) + maybe(6, " NOT NULL")
                + maybe(6, name + " CHECK (" + check(column) + ")");
    }

    /** Returns a condition that most values meet. */
    private String check(String column) {
        return oneIn(2) ? column + " <> " + value(column) : column + " > " + type(column).values.getFirst();
    }

    private Generated definition(String table) {
        List<String> columns = tables.get(table);
        String column = pick(columns);
        String alter = "ALTER TABLE " + table;
        return switch (random.nextInt(27)) {
            case 0, 1, 2, 3, 4, 5 ->
                single("CREATE " + maybe(4, "UNIQUE ") + "INDEX " + names.next() + " ON " + table + " ("
                        + join(some(columns, 3), key -> key + maybe(4, " DESC")) + ")");
            case 6 -> single("ALTER INDEX " + (indexes.isEmpty() ? "IF EXISTS k0" : pick(indexes)) + " RENAME TO "
                    + names.next());
            case 7 -> single("DROP INDEX " + (indexes.isEmpty() ? "IF EXISTS k0" : pick(indexes)));
            case 8, 9, 10 -> multiple(alter + " ADD COLUMN " + declaration(newColumn()));
            case 11, 12 -> single(columns.size() == 1 ? "DROP TABLE " + table : alter + " DROP COLUMN " + column);
            case 13 -> single(alter + " RENAME COLUMN " + column + " TO " + newColumn(letters.get(column)));
            case 14 -> single(alter + " RENAME TO " + pick(tableNames));
            case 15 ->
                single(alter + " ALTER " + column + (oneIn(3) ? " DROP DEFAULT" : " SET DEFAULT " + assigned(column)));
            case 16 -> single(alter + " ALTER " + column + (oneIn(2) ? " DROP" : " SET") + " NOT NULL");
            case 17, 18 ->
                single(alter + " ADD CONSTRAINT " + names.next() + " UNIQUE (" + String.join(", ", some(columns, 2))
                        + ")");
            case 19 -> single(alter + " ADD CONSTRAINT " + names.next() + " CHECK (" + check(column) + ")");
            case 20 -> multiple(alter + " ADD CONSTRAINT " + names.next() + " PRIMARY KEY ("
                    + String.join(", ", some(columns, 2)) + ")");
            case 21 -> {
                Constraint dropped = constraints.isEmpty() ? new Constraint(table, "missing") : pick(constraints);
                yield single("ALTER TABLE " + dropped.table + " DROP CONSTRAINT " + dropped.name);
            }
            case 22 -> single("TRUNCATE " + table);
            case 23, 24, 25 -> multiple(alter + " ALTER " + column + " TYPE " + type(column).sql + " USING "
                    + (oneIn(3) ? assigned(column) : column));
            default -> single("DROP TABLE " + table);
        };
    }

    // ---- changes ----------------------------------------------------------------------------------------------

    private Generated change(String table) {
        List<String> all = tables.get(table);
        List<String> columns = oneIn(3) ? some(all, all.size()) : all;
        String column = pick(all);
        String insert = "INSERT INTO " + table + " (" + String.join(", ", columns) + ") ";
        String returning = maybe(3, " RETURNING *");
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> single(insert + "VALUES " + row(columns) + returning);
            case 3 -> multiple(insert + "VALUES " + rows(columns) + returning);
            case 4, 5, 6, 7 -> multiple(insert + "VALUES " + rows(columns) + " ON CONFLICT DO NOTHING" + returning);
            case 8, 9 -> multiple(insert + "VALUES " + row(columns) + " ON CONFLICT " + conflictTarget(table)
                    + " DO UPDATE SET " + column + " = " + (oneIn(2) ? "excluded." + column : assignedOrNull(column))
                    + maybe(3, " WHERE " + pick(List.of(table, "excluded")) + "." + condition(all)) + returning);
            case 10, 11, 12 -> multiple("UPDATE " + table + " SET "
                    + join(some(all, 2),
                            each -> each + " = " + (oneIn(8) ? "DEFAULT" : oneIn(8) ? each : assignedOrNull(each)))
                    + where(table) + returning);
            case 13 ->
                single("DELETE FROM " + table + " WHERE " + condition(all) + " AND " + condition(all) + returning);
            default -> merge(table, column);
        };
    }

    private String conflictTarget(String table) {
        List<String> keys = constraints.stream()
                .filter(each -> each.table.equals(table) && !each.name.contains("_check")).map(Constraint::name)
                .toList();
        return keys.isEmpty() || oneIn(4)
                ? "(" + String.join(", ", some(tables.get(table), 2)) + ")"
                : "ON CONSTRAINT " + pick(keys);
    }

    /** The source has one row, so the statement either inserts it, or changes its matches in one way. */
    private Generated merge(String table, String column) {
        List<String> others = tables.get(table).stream().filter(each -> !each.equals(column)).toList();
        String changed = pick(tables.get(table));
        return multiple("MERGE INTO " + table + " USING (VALUES (" + value(column) + ")) AS given (wanted) ON " + column
                + " = wanted WHEN MATCHED" + maybe(3, " AND " + condition(tables.get(table))) + " THEN "
                + (oneIn(3) ? "DELETE" : "UPDATE SET " + changed + " = " + assignedOrNull(changed))
                + " WHEN NOT MATCHED THEN INSERT (" + column
                + others.stream().map(each -> ", " + each).collect(Collectors.joining())
                + ") VALUES (wanted"
                + others.stream().map(each -> ", " + assignedOrNull(each)).collect(Collectors.joining()) + ")");
    }

    private String rows(List<String> columns) {
        return IntStream.range(0, 2 + random.nextInt(5)).mapToObj(_ -> row(columns)).collect(Collectors.joining(", "));
    }

    private String row(List<String> columns) {
        return "(" + join(columns, column -> oneIn(25) ? "DEFAULT" : assignedOrNull(column)) + ")";
    }

    // ---- queries ----------------------------------------------------------------------------------------------

    private Generated query(String table) {
        List<String> columns = tables.get(table);
        String column = pick(columns);
        return switch (random.nextInt(8)) {
            case 0, 1 -> {
                List<String> keys = some(columns, 2);
                yield new Generated("SELECT " + String.join(", ", keys) + " FROM " + table + maybe(2, where(table))
                        + " ORDER BY "
                        + join(keys,
                                key -> key + maybe(2, " DESC") + maybe(6, pick(List.of(" NULLS FIRST", " NULLS LAST"))))
                        + maybe(2, " LIMIT " + (1 + random.nextInt(4))), true, true);
            }
            case 2 -> {
                String other = pick(tables.keySet().stream().sorted().toList());
                List<String> alike = tables.get(other).stream().filter(each -> type(each).equals(type(column)))
                        .toList();
                yield single("SELECT * FROM " + table + " l " + pick(List.of("", "LEFT ")) + "JOIN " + other + " r ON "
                        + (alike.isEmpty()
                                ? "r." + condition(tables.get(other))
                                : "l." + column + " = r." + pick(alike))
                        + maybe(2, " WHERE l." + condition(columns)));
            }
            case 3 -> single("SELECT count(*), count(" + column + ")"
                    + (isOf(column, "xy") ? "" : ", min(" + column + "), max(" + column + ")") + " FROM "
                    + table
                    + maybe(2, where(table)));
            default -> single("SELECT " + (oneIn(3) ? column : "*") + " FROM " + table + where(table)
                    + maybe(4, pick(List.of(" FOR UPDATE", " FOR SHARE", " FOR UPDATE SKIP LOCKED"))));
        };
    }

    private String where(String table) {
        List<String> columns = tables.get(table);
        return " WHERE " + condition(columns) + maybe(2, (oneIn(4) ? " OR " : " AND ") + condition(columns));
    }

    /** Returns a condition that starts with the name of its column. Some compare it with a value that its type cannot hold. */
    private String condition(List<String> columns) {
        String column = pick(columns);
        String operator = pick(List.of(" = ", " = ", " = ", " < ", " <= ", " > ", " >= ", " <> "));
        return column + switch (random.nextInt(10)) {
            case 0 -> pick(List.of(" IS NULL", " IS NOT NULL"));
            case 1 -> " IN (" + value(column) + ", " + valueOrNull(column) + ", " + value(column) + ")";
            case 2 -> " BETWEEN " + value(column) + " AND " + value(column);
            case 3, 4 -> switch (letters.get(column)) {
                case 's', 'v' -> pick(List.of(" LIKE 'a%'", " LIKE '_'", " LIKE 'a\\%%'", operator + "'aaa'"));
                case 'i', 'b', 'n' -> operator + pick(List.of("1.5", "1.505", "-0.5", "3.0", "4294967297", "1e19"));
                default -> operator + valueOrNull(column);
            };
            default -> operator + value(column);
        };
    }

    private Type type(String column) {
        return TYPES.get(letters.get(column));
    }

    private boolean isOf(String column, String someLetters) {
        return someLetters.indexOf(letters.get(column)) >= 0;
    }

    private String assigned(String column) {
        return oneIn(3) ? pick(CONVERTED.get(letters.get(column))) : value(column);
    }

    private String assignedOrNull(String column) {
        return oneIn(14) ? "NULL" : assigned(column);
    }

    private String value(String column) {
        return pick(type(column).values);
    }

    private String valueOrNull(String column) {
        return oneIn(14) ? "NULL" : value(column);
    }

    /** Returns one to {@code max} different columns in random order. */
    private List<String> some(List<String> columns, int max) {
        List<String> shuffled = new ArrayList<>(columns);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, 1 + random.nextInt(Math.min(max, columns.size())));
    }

    private static String join(List<String> columns, Function<String, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }

    private String maybe(int oneIn, String text) {
        return oneIn(oneIn) ? text : "";
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
