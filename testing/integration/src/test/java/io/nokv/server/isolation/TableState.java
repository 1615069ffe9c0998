package io.nokv.server.isolation;

import io.nokv.server.isolation.Statement.Rejected;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/** The definition and the rows of the table {@code defined (k PRIMARY KEY, v [, extra])} in the model of a {@link DefinitionSchedule}. */
final class TableState {
    private static final int KEYS = 6;
    private static final int VALUES = 12;
    private static final String DONE = "changed 0";

    /** @param extra has no meaning while the table lacks that column */
    record Row(long v, long extra) {}

    enum Kind {
        QUERY, CHANGE, DEFINITION
    }

    /**
     * A statement.
     *
     * @param effect changes a state and returns the result, or throws {@link Rejected}
     */
    record Step(String sql, Kind kind, Function<TableState, String> effect) {}

    /** A query of the catalog, which succeeds whether the table exists or not. */
    static final Step INDEXES = new Step(
            "SELECT indexname FROM pg_indexes WHERE tablename = 'defined' ORDER BY indexname", Kind.QUERY,
            state -> !state.exists ? "[]" : state.hasIndex ? "[by_v, defined_pkey]" : "[defined_pkey]");
    static final Step CREATE = new Step("CREATE TABLE defined (k bigint PRIMARY KEY, v bigint)", Kind.DEFINITION,
            state -> {
                require(!state.exists, "42P07");
                state.exists = true;
                return DONE;
            });

    final Map<Long, Row> rows = new TreeMap<>();
    boolean exists;
    private boolean hasIndex;
    private boolean isUnique;
    private boolean hasCheck;
    private boolean hasExtra;
    private long defaultExtra;

    TableState copy() {
        TableState copy = new TableState();
        copy.rows.putAll(rows);
        copy.exists = exists;
        copy.hasIndex = hasIndex;
        copy.isUnique = isUnique;
        copy.hasCheck = hasCheck;
        copy.hasExtra = hasExtra;
        copy.defaultExtra = defaultExtra;
        return copy;
    }

    boolean violatesUniqueKey() {
        return isUnique && rows.values().stream().map(Row::v).distinct().count() < rows.size();
    }

    private static void require(boolean condition, String sqlState) {
        if (!condition) {
            throw new Rejected(sqlState);
        }
    }

    /** Returns a step that needs the table, and checks the constraints after its effect. */
    private static Step step(String sql, Kind kind, Function<TableState, String> effect) {
        return new Step(sql, kind, state -> {
            require(state.exists, "42P01");
            String result = effect.apply(state);
            require(!state.hasCheck || state.rows.values().stream().noneMatch(row -> row.v == 0), "23514");
            require(!state.violatesUniqueKey(), "23505");
            return result;
        });
    }

    /** Returns a query of all rows, through the index on {@code v} if it exists and {@code byIndex} is set. */
    static Step query(boolean byIndex) {
        return step("SELECT * FROM defined" + (byIndex ? " WHERE v BETWEEN 0 AND 100" : "") + " ORDER BY k", Kind.QUERY,
                state -> state.rows.entrySet().stream()
                        .map(row -> row.getKey() + "|" + row.getValue().v
                                + (state.hasExtra ? "|" + row.getValue().extra : ""))
                        .toList().toString());
    }

    static Step change(Random random) {
        long k = random.nextInt(KEYS);
        long v = random.nextInt(VALUES);
        return switch (random.nextInt(6)) {
            case 0, 1, 2 -> step("INSERT INTO defined (k, v) VALUES (" + k + ", " + v + ")", Kind.CHANGE, state -> {
                require(!state.hasCheck || v != 0, "23514");
                require(state.rows.put(k, new Row(v, state.defaultExtra)) == null, "23505");
                return "changed 1";
            });
            case 3, 4 -> step("UPDATE defined SET v = " + v + " WHERE k = " + k, Kind.CHANGE, state -> "changed "
                    + (state.rows.computeIfPresent(k, (_, row) -> new Row(v, row.extra)) == null ? 0 : 1));
            default -> step("DELETE FROM defined WHERE k = " + k, Kind.CHANGE,
                    state -> "changed " + (state.rows.remove(k) == null ? 0 : 1));
        };
    }

    /** Returns DDL that suits this state. It may run on another one. */
    Step definition(Random random) {
        if (!exists) {
            return CREATE;
        }
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> hasIndex ? dropIndex() : createIndex(random.nextBoolean());
            case 4, 5 -> toggleExtra(!hasExtra, random.nextInt(100));
            case 6 -> toggleCheck(!hasCheck);
            case 7 -> step("TRUNCATE defined", Kind.DEFINITION, state -> {
                state.rows.clear();
                return DONE;
            });
            // This rewrites the rows, and builds the index again.
            case 8 -> step("ALTER TABLE defined ALTER v TYPE bigint USING v + 0", Kind.DEFINITION, _ -> DONE);
            default -> step("DROP TABLE defined", Kind.DEFINITION, state -> {
                state.rows.clear();
                state.exists = false;
                state.hasIndex = false;
                state.isUnique = false;
                state.hasCheck = false;
                state.hasExtra = false;
                return DONE;
            });
        };
    }

    private static Step createIndex(boolean unique) {
        return step("CREATE " + (unique ? "UNIQUE " : "") + "INDEX by_v ON defined (v)", Kind.DEFINITION, state -> {
            require(!state.hasIndex, "42P07");
            state.hasIndex = true;
            state.isUnique = unique;
            return DONE;
        });
    }

    private static Step dropIndex() {
        return new Step("DROP INDEX by_v", Kind.DEFINITION, state -> {
            require(state.hasIndex, "42704");
            state.hasIndex = false;
            state.isUnique = false;
            return DONE;
        });
    }

    private static Step toggleExtra(boolean adds, long initial) {
        return step("ALTER TABLE defined " + (adds ? "ADD extra bigint DEFAULT " + initial : "DROP extra"),
                Kind.DEFINITION, state -> {
                    require(state.hasExtra != adds, adds ? "42701" : "42703");
                    state.hasExtra = adds;
                    state.defaultExtra = initial;
                    state.rows.replaceAll((_, row) -> new Row(row.v, initial));
                    return DONE;
                });
    }

    private static Step toggleCheck(boolean adds) {
        return step(
                "ALTER TABLE defined " + (adds ? "ADD CONSTRAINT positive CHECK (v > 0)" : "DROP CONSTRAINT positive"),
                Kind.DEFINITION, state -> {
                    require(state.hasCheck != adds, adds ? "42710" : "42704");
                    state.hasCheck = adds;
                    return DONE;
                });
    }
}
